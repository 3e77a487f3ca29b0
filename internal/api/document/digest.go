package document

import (
	"crypto/sha1" // for Git object IDs, not for security
	"crypto/sha256"
	"encoding/hex"
	"strconv"
)

// SHA256Hex returns the SHA-256 of data as 64 lower-case hexadecimal digits.
func SHA256Hex(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}

// Digest returns "sha256:" and the hexadecimal SHA-256 of n's canonical JSON (docs/spec/digests.md).
func Digest(n *Node) string { return "sha256:" + SHA256Hex(CanonicalJSON(n)) }

// BlobID returns the Git object ID (40 hexadecimal digits) that a file with these bytes has.
func BlobID(data []byte) string {
	h := sha1.New()
	h.Write(append(strconv.AppendInt([]byte("blob "), int64(len(data)), 10), 0))
	h.Write(data)
	return hex.EncodeToString(h.Sum(nil))
}

// UID derives a resource's UID from its provenance (docs/spec/digests.md).
func UID(provenance string) string {
	return "d1-" + SHA256Hex([]byte("gitopsctr/desired-uid/v1\x00" + provenance))[:32]
}
