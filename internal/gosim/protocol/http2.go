package protocol

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/protobuf/encoding/protowire"

	"gyre/internal/redact"
)

// HTTP2 is the name of the protocol in which the exchanges of a connection overlap. It includes gRPC.
const HTTP2 = "HTTP/2"

// settingsPattern matches the header of the frame with which a server begins.
const settingsPattern = "\x00\x00?\x04\x00\x00\x00\x00\x00"

// maxStreams is the number of open gRPC streams whose messages are decoded.
const maxStreams = 1 << 12

func isHTTP2(s *stream) bool { return s.beginsWith(http2.ClientPreface) }

func decodeHTTP2(s *stream) {
	if s.side == Client {
		_, _ = s.in.Discard(len(http2.ClientPreface)) // isHTTP2 has seen it
		s.emit(Piece{Text: "HTTP/2 preface", Noise: true})
	}
	frames := http2.NewFramer(nil, s.in)
	frames.SetMaxReadFrameSize(maxUnit)
	frames.MaxHeaderListSize = maxUnit
	frames.ReadMetaHeaders = hpack.NewDecoder(4096, nil)
	frames.ReadMetaHeaders.SetAllowedMaxDynamicTableSize(maxUnit) // The other side may have allowed a larger table.
	isGRPC := map[uint32]bool{}
	for {
		frame, err := frames.ReadFrame()
		if bad, ok := errors.AsType[http2.StreamError](err); ok { // The connection survives these.
			s.emit(Piece{Text: "invalid frame", Exchange: int(bad.StreamID), Secret: true})
			continue
		} else if err != nil {
			return
		}
		id := frame.Header().StreamID
		piece, ends := Piece{Exchange: int(id)}, false
		switch f := frame.(type) {
		case *http2.MetaHeadersFrame:
			if strings.HasPrefix(field(f, "content-type"), "application/grpc") && len(isGRPC) < maxStreams {
				isGRPC[id] = true
			}
			piece.Text, ends = describeHeaders(f, isGRPC[id]), f.StreamEnded()
			// The bytes are compressed, so a credential in a value such as the path cannot be masked in them.
			piece.Secret = slices.ContainsFunc(f.Fields, func(h hpack.HeaderField) bool {
				return redact.IsSecretName(h.Name) || redact.Text(h.Value) != h.Value
			})
		case *http2.DataFrame:
			piece.Text, ends = describeProto(f.Data(), isGRPC[id]), f.StreamEnded()
			if piece.Text == "" {
				piece = body(int(id), f.Data())
			}
		case *http2.RSTStreamFrame:
			piece.Text, piece.Noise, ends = "RST_STREAM "+f.ErrCode.String(), f.ErrCode == http2.ErrCodeNo, true
		case *http2.GoAwayFrame:
			piece.Text = strings.TrimSpace(fmt.Sprintf("GOAWAY %s %s", f.ErrCode, f.DebugData()))
		default:
			piece = Piece{Text: frame.Header().Type.String(), Noise: true}
		}
		if ends {
			delete(isGRPC, id)
		}
		s.emit(piece)
	}
}

func field(f *http2.MetaHeadersFrame, name string) string {
	for _, h := range f.Fields {
		if h.Name == name {
			return h.Value
		}
	}
	return ""
}

// grpcCodes are the names of gRPC's status codes, by number.
var grpcCodes = strings.Fields(`OK Canceled Unknown InvalidArgument DeadlineExceeded NotFound AlreadyExists
	PermissionDenied ResourceExhausted FailedPrecondition Aborted OutOfRange Unimplemented Internal Unavailable DataLoss
	Unauthenticated`)

// describeHeaders describes the head of a request or response, or a trailer.
func describeHeaders(f *http2.MetaHeadersFrame, isGRPC bool) string {
	method, status := f.PseudoValue("method"), f.PseudoValue("status")
	switch code := field(f, "grpc-status"); {
	case code != "":
		if n, err := strconv.ParseUint(code, 10, 8); err == nil && int(n) < len(grpcCodes) {
			code = grpcCodes[n]
		}
		message, _ := url.PathUnescape(field(f, "grpc-message"))
		return strings.TrimSuffix("gRPC "+code+": "+message, ": ")
	case isGRPC && method != "":
		return "gRPC " + f.PseudoValue("path")
	case method != "":
		return method + " " + cmp.Or(f.PseudoValue("path"), f.PseudoValue("authority"))
	case isGRPC && status == "200": // Its outcome is in the trailer.
		return ""
	}
	n, _ := strconv.Atoi(status)
	return strings.TrimSpace(status + " " + http.StatusText(n))
}

// describeProto returns the fields of a gRPC message by number, such as {1:"key" 2:5}. It returns "" unless data is one
// whole, uncompressed protocol buffer.
func describeProto(data []byte, isGRPC bool) string {
	const headerSize = 5
	if !isGRPC || len(data) < headerSize || data[0] != 0 ||
		int(binary.BigEndian.Uint32(data[1:])) != len(data)-headerSize {
		return ""
	}
	return describeFields(data[headerSize:], 3)
}

// describeFields describes a protocol buffer and, to the given depth, those inside it. It returns "" if data is none.
func describeFields(data []byte, depth int) string {
	var fields []string
	total := 0
	for ; len(data) > 0; total++ {
		number, kind, size := protowire.ConsumeField(data)
		if size < 0 || depth == 0 {
			return ""
		}
		_, _, tagSize := protowire.ConsumeTag(data)
		value := data[tagSize:size]
		data = data[size:]
		if total >= maxItems {
			continue
		}
		text := fmt.Sprintf("(%d bytes)", len(value))
		switch kind {
		case protowire.VarintType:
			n, _ := protowire.ConsumeVarint(value)
			text = strconv.FormatUint(n, 10)
		case protowire.BytesType:
			value, _ = protowire.ConsumeBytes(value)
			if isText(value) && (len(value) == 0 || value[0] != '\n') { // A newline is also the tag of field 1.
				text = quote(value)
			} else {
				text = cmp.Or(describeFields(value, depth-1), fmt.Sprintf("(%d bytes)", len(value)))
			}
		}
		fields = append(fields, fmt.Sprintf("%d:%s", number, text))
	}
	return "{" + list(fields, total) + "}"
}
