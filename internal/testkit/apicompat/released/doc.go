// Package released tests programs that were written for earlier revisions, and so use deprecated names. They must still
// compile and work. The script .ci/compat checks that no other exported name has changed.
package released
