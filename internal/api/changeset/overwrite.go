package changeset

import "slices"

// Overwrites reports whether the action replaces a value that none of the earlier plans of its resource started from. Somebody has then
// set that value since those plans were made. Computed attributes do not count, because some change all the time.
func (r Resource) Overwrites(earlier []Resource) bool {
	edits := r.Action == Update || r.Action == Replace
	if !edits || len(earlier) == 0 || r.LeftoverOf != "" {
		return false
	}
	for path, e := range r.edits() {
		now := r.Before.at(path)
		if !e.after.Known() || !now.Known() || now.null() {
			continue
		}
		if !slices.ContainsFunc(earlier, func(then Resource) bool { return equal(then.Before.at(path), now) }) {
			return true
		}
	}
	return false
}
