package resource

import (
	"path"
	"slices"
	"strings"
)

// A Role is what a branch of an environment is for.
type Role string

// The roles (chapter F, section 2).
const (
	DesiredRole   Role = "desired"
	ObservedRole  Role = "observed"
	CandidateRole Role = "candidate"
	LeaseRole     Role = "lease"
)

// IsForeign tells whether a file of a desired branch is none of ours: what people put there for themselves or for their
// forge (.github/, a README, CODEOWNERS). Such files stay as they are, whatever is published beside them.
func IsForeign(file string) bool {
	collection, _, below := strings.Cut(file, "/")
	if !below {
		return !slices.Contains(Representations("environment"), file) && !slices.Contains(Representations(PromotionStem), file)
	}
	switch collection {
	case UnitsPath:
		_, ok := QualifiedNameOf(file, UnitsPath)
		return !ok
	case StacksPath, StackTemplatesPath, MaterializedPath, ".gitopsctr":
		return false
	}
	return true
}

// A Mark says what a file tells of the branch that it lies on.
type Mark int

// The marks.
const (
	NoMark    Mark = iota // nothing: many branches have such a file
	MaybeOurs             // ours, if its document says so, which Belongs tells
	Ours                  // only we write such a file on a branch of this role
)

// MarkOf tells whether a file shows that the branch which holds it has a role.
func MarkOf(role Role, file string) Mark {
	below := func(prefixes ...string) bool {
		return slices.ContainsFunc(prefixes, func(p string) bool { return file == p || strings.HasPrefix(file, p+"/") })
	}
	if role == LeaseRole {
		if below(path.Dir(LeasesPath)) {
			return Ours
		}
		return NoMark
	}
	if _, unit := QualifiedNameOf(file, UnitsPath); unit {
		return MaybeOurs
	}
	if role == ObservedRole {
		if below(path.Dir(TeardownsPath), AttemptsPath) {
			return Ours
		}
		return NoMark
	}
	switch {
	case below(path.Dir(CleanupPath), path.Dir(TombstonesPath), ContextsPath, BlocksPath):
		return Ours
	case slices.Contains(Representations("environment"), file), slices.Contains(Representations(PromotionStem), file):
		return MaybeOurs
	}
	for _, collection := range []string{StacksPath, StackTemplatesPath} {
		if _, ok := QualifiedNameOf(file, collection); ok {
			return MaybeOurs
		}
	}
	return NoMark
}

// Belongs tells whether a document of this API version and kind is one of a branch's role: Receipts are on the observed
// branch, all else is on the desired one.
func Belongs(role Role, apiVersion, kind string) bool {
	if apiVersion != CoreAPI && apiVersion != UnitAPI {
		return false
	}
	return (kind == "Receipt") == (role == ObservedRole)
}

// IsHarmless tells whether a file may lie alone on a branch that is to become ours: what a forge looks for on a branch
// (.github/, .gitattributes), and the papers of a repository.
func IsHarmless(file string) bool {
	if strings.HasPrefix(file, ".") {
		return true
	}
	switch stem, _, _ := strings.Cut(strings.ToUpper(file), "."); stem {
	case "README", "CODEOWNERS", "LICENSE", "LICENCE", "COPYING", "NOTICE", "SECURITY", "CONTRIBUTING":
		return true
	}
	return false
}
