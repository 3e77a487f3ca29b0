package expression

import (
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A place is where a value stands in a template. Templates have many values and few references, so that its pointer is written only when
// there is one.
type place struct {
	above *place // nil for the template itself, which stands at pointer
	// member is the value's own in a mapping; nil for an item of a list, which stands at index.
	member  *document.Field
	index   int
	pointer string
}

// String is the place's JSON Pointer.
func (p *place) String() string {
	if p.above == nil {
		return p.pointer
	}
	var steps []string
	for ; p.above != nil; p = p.above {
		if p.member != nil {
			steps = append(steps, document.PointerToken(p.member.Key))
		} else {
			steps = append(steps, strconv.Itoa(p.index))
		}
	}
	var b strings.Builder
	b.WriteString(p.pointer)
	for i := len(steps) - 1; i >= 0; i-- {
		b.WriteByte('/')
		b.WriteString(steps[i])
	}
	return b.String()
}
