package resource

import (
	"path"
	"slices"
	"strings"
)

// A Role is the purpose of an environment's branch.
type Role string

// The roles.
const (
	DesiredRole   Role = "desired"
	ObservedRole  Role = "observed"
	CandidateRole Role = "candidate"
	LeaseRole     Role = "lease"
)

// IsForeign reports whether a file on a desired branch belongs to the user, such as .github/ or a README. Publishing keeps it.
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

// A Mark says how strongly the path of a file indicates that gitopsctr uses its branch in a given role. Marks serve to refuse a
// configured branch that holds something else, such as the user's source code.
type Mark int

// The marks.
const (
	NoMark    Mark = iota // the file could be on any branch
	MaybeOurs             // the path fits the role; Belongs decides by the type of the document
	Ours                  // written only by gitopsctr, on a branch of this role
)

// MarkOf returns how strongly the path of a file indicates that its branch has the given role.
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

// Belongs reports whether documents of a type belong on a branch of the given role. Receipts belong on the observed branch, and the
// other core and Unit types do not.
func Belongs(role Role, apiVersion, kind string) bool {
	if apiVersion != CoreAPI && apiVersion != UnitAPI {
		return false
	}
	return (kind == "Receipt") == (role == ObservedRole)
}

// IsHarmless reports whether a file is repository metadata, such as .github/, which a branch may hold before its first use.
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
