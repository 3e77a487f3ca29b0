package dispatch

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// A PlanID names the plan of a promotion, so that a later run can release exactly what was read. The zero value names none.
type PlanID struct {
	// Source is the source's desired commit, and Documents the commit of the target's documents. Both are abbreviated.
	Source, Documents string
	// Digest identifies the work of the plan. It is "" if there is none.
	Digest string
}

// These are the numbers of hexadecimal digits in the parts of a PlanID.
const commitDigits, digestDigits = 8, 12

// NewPlanID returns the ID of a plan with two full commits. work are the facts that its reader has seen, in a fixed order.
func NewPlanID(source, documents string, work []string) PlanID {
	return PlanID{Source: source[:commitDigits], Documents: documents[:commitDigits], Digest: digestOf(work)}
}

// StageDigest returns the digest of a stage's plan, given those of its members by name.
func StageDigest(members map[string]string) string {
	var work []string
	for _, name := range slices.Sorted(maps.Keys(members)) {
		if members[name] != "" {
			work = append(work, name, members[name])
		}
	}
	return digestOf(work)
}

func digestOf(work []string) string {
	if len(work) == 0 {
		return ""
	}
	sum := sha256.Sum256([]byte(strings.Join(work, "\x00")))
	return hex.EncodeToString(sum[:])[:digestDigits]
}

var planID = regexp.MustCompile(`^([0-9a-f]{8,40})-([0-9a-f]{8,40})-([0-9a-f]{12})$`)

func (id PlanID) String() string { return id.Source + "-" + id.Documents + "-" + id.Digest }

// IsZero reports whether the ID names no plan.
func (id PlanID) IsZero() bool { return id == PlanID{} }

// PlanID returns the plan that a promotion names, or the zero value.
func (r Run) PlanID() PlanID {
	parts := planID.FindStringSubmatch(r.Get(ID))
	if parts == nil { // the check of the form refuses another value
		return PlanID{}
	}
	return PlanID{Source: parts[1], Documents: parts[2], Digest: parts[3]}
}
