package comments

import (
	"net/url"
	"strings"
)

// A Scope says which part of an environment a text is about. The marker keeps it for later runs. The comments of earlier releases have the
// zero value.
type Scope struct {
	// Units are those that have yet to run the pull request's change. Nil means that they are not known.
	Units []string
	// Partial marks an outcome whose run may have left the changes of other pull requests undeployed.
	Partial bool
}

// maxUnitsSize limits the encoded Units, so that the marker fits in the reserve. A longer list is omitted.
const maxUnitsSize = 1_000

// addTo adds the Scope to the values of a marker.
func (s Scope) addTo(values url.Values) {
	if list := strings.Join(s.Units, " "); s.Units != nil && len(url.QueryEscape(list)) <= maxUnitsSize {
		values.Set("units", list)
	}
	if s.Partial {
		values.Set("partial", "true")
	}
}

func scopeOf(values url.Values) Scope {
	s := Scope{Partial: values.Has("partial")}
	if values.Has("units") {
		s.Units = append([]string{}, strings.Fields(values.Get("units"))...)
	}
	return s
}
