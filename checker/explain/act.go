package explain

import "gyre/model"

// actKind says what an act did to its terminator. The acts of one step are reported in the order of these numbers, so
// the order is part of causal classes.
type actKind uint8

const (
	actNone              actKind = iota
	actAskedRemove               // a router sent a remove request
	actDropped                   // a router dropped its entry
	actQueued                    // a controller queued the delete after a validation
	actDeleted                   // the delete was applied
	actCreated                   // the create was applied
	actCreateConfirmed           // a router learned that the row exists
	actGaveUp                    // a router abandoned the terminator
	actAskedCreate               // a router sent a create request
	actEstablishing              // a router began to establish it
	actEstablished               // a router considered it established
	actDeleting                  // a router began to delete it
	actRefused                   // a request was refused, or the router was told so
	actRemoveConfirmed           // a router learned that the row is gone
	actDied                      // a router's process ended, and its registry with it
	actWanted                    // a policy that wants the terminator was applied
	actUnwanted                  // a policy that does not want it was applied
	actOutside                   // an outside event
	actOperatorDeleted           // the operator's delete was applied
	actValidationDeleted         // the delete after a validation was applied
	actArrived                   // a controller got a request
	actPolicy                    // a policy was applied
	actCommanded                 // the operator asked a controller for an entry
)

// actWords are the acts as part of a sentence. Acts without words are not reported.
var actWords = [...]string{ //tidy:ok constant table
	actAskedCreate: "asked to create", actAskedRemove: "asked to remove", actCreateConfirmed: "heard of the create of",
	actRemoveConfirmed: "heard of the delete of", actRefused: "got an error for",
	actQueued:       "queued the delete of",
	actGaveUp:       "gave up",
	actEstablishing: "began to create", actEstablished: "finished creating", actDeleting: "began to delete",
	actDropped: "forgot", actDied: "crashed while it hosted", actCreated: "applied the create of",
	actDeleted: "applied the delete of", actOperatorDeleted: "applied the operator's delete of",
	actValidationDeleted: "deleted, after a validation,", actWanted: "required the terminator",
	actUnwanted: "no longer required the terminator",
	actOutside:  "",
}

// actClasses are the acts in a word, as in causal classes. They are part of corpus files.
var actClasses = [...]string{ //tidy:ok constant table
	actAskedCreate: "wished", actAskedRemove: "asked", actCreateConfirmed: "learned", actRemoveConfirmed: "learned-end",
	actRefused: "refused",
	actQueued:  "queued", actGaveUp: "gave-up", actEstablishing: "hosted", actEstablished: "established",
	actDeleting: "doomed", actDropped: "dropped", actDied: "died", actCreated: "created", actDeleted: "deleted",
	actOperatorDeleted: "operator-deleted", actValidationDeleted: "validation-deleted", actWanted: "wanted",
	actUnwanted: "unwanted",
	actOutside:  "",
}

// stateActs are the acts of a router that changes an entry of its registry.
var stateActs = [...]actKind{ //tidy:ok constant table
	model.Absent: actDropped, model.Establishing: actEstablishing, model.Established: actEstablished,
	model.Deleting: actDeleting,
}

// actKindOf returns what a message or note does to its terminator, as an explanation reports it, or actNone. received
// distinguishes the node that got a message from the one that sent it; a reply counts only on receipt.
func actKindOf(m *model.Msg, received bool) actKind {
	switch m.Kind {
	case model.CreateRequest, model.RemoveRequest:
		switch {
		case received:
			return actArrived
		case m.Kind == model.CreateRequest:
			return actAskedCreate
		}
		return actAskedRemove
	case model.CreateReply, model.RemoveReply:
		switch {
		case !received:
			return actNone
		case m.Kind == model.CreateReply && m.Code == model.OK:
			return actCreateConfirmed
		case m.Kind == model.RemoveReply && (m.Code == model.OK || m.Code == model.NotFound):
			return actRemoveConfirmed
		default:
			return actRefused
		}
	// A controller uses this note to say why it refused a request.
	case model.NoteWhy:
		return actRefused
	case model.NoteGaveUp:
		return actGaveUp
	case model.NoteValidation:
		return actQueued
	}
	return actNone
}
