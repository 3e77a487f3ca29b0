package resource

import "path"

// A SourceKey is the kind and the source directory of a Unit. Units of two environments that have other names but the same key
// deploy the same thing. The directory is "" without a source.
type SourceKey struct{ Kind, Dir string }

// SourceKeyOf returns the key for a kind and a source, which may be nil.
func SourceKeyOf(kind string, source *Source) SourceKey {
	if source == nil {
		return SourceKey{Kind: kind}
	}
	return SourceKey{Kind: kind, Dir: path.Clean(source.Path)}
}

// SourceKey returns the key of the Unit.
func (u *Unit) SourceKey() SourceKey { return SourceKeyOf(u.Kind, u.Source()) }

// SourceKey returns the key of the Unit.
func (u *AuthoredUnit) SourceKey() SourceKey { return SourceKeyOf(u.Kind, u.Source()) }
