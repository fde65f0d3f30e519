// Package lasso proves that a spin never ends, by finding a state of the world that repeats.
//
// # Proofs that a spin never ends
//
// A place spins if it undoes itself several times in a row: see package spin. A spin may stop, for example when a
// cache entry expires. It never stops if the state of the whole world repeats: the world is deterministic, so it goes
// on as it did before.
//
// The checker compares hashes of the state whenever the worst place is created again. If there was a delete in between,
// no outside event and no random draw, the loop is a lasso. The checker then watches the periods that follow. If one of
// them differs, the hash left something out, and the claim is dropped.
//
// If random numbers were drawn in between, the loop goes on only as long as they come out alike. That is the weaker
// rung adversarial-lasso.
package lasso
