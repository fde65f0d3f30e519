package main

import (
	"context"
	"log"
	"net"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// store has etcd's interface, so that no code has to be generated.
type store struct {
	pb.UnimplementedKVServer
	write put
}

func (s *store) Put(ctx context.Context, r *pb.PutRequest) (*pb.PutResponse, error) {
	return &pb.PutResponse{}, s.write(ctx, string(r.Value))
}

func serveGRPC(name string) {
	s := grpc.NewServer()
	pb.RegisterKVServer(s, &store{write: replicate(name, connectGRPC)})
	log.Fatal(s.Serve(try(net.Listen("tcp", ":7000"))))
}

func connectGRPC(server string) put {
	plain := grpc.WithTransportCredentials(insecure.NewCredentials())
	c := pb.NewKVClient(try(grpc.NewClient("passthrough:///"+server+":7000", plain)))
	return func(ctx context.Context, value string) error {
		_, err := c.Put(ctx, &pb.PutRequest{Value: []byte(value)})
		return err
	}
}
