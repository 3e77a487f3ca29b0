package runner

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// otherOutputs are the recorded outputs that have another value in the world, with a text that shows both; none when nobody says what
// the world has.
func otherOutputs(receipt *observed.Receipt, now *document.Node) (names []string, text string) {
	if receipt == nil || now == nil {
		return nil, ""
	}
	recorded := receipt.Result.Get("outputs")
	var b strings.Builder
	b.WriteString("Outputs, as recorded and as they are:\n")
	for _, f := range now.Fields() {
		if was := recorded.Get(f.Key); !document.Equal(was, f.Value) {
			names = append(names, f.Key)
			fmt.Fprintf(&b, "  ~ %s = %s -> %s\n", f.Key, document.CanonicalJSON(was), document.CanonicalJSON(f.Value))
		}
	}
	return names, b.String()
}

// differentMembers name what differs between two results: "outputs url", or the member itself.
func differentMembers(was, now *document.Node) []string {
	var out []string
	for _, f := range now.Fields() {
		old := was.Get(f.Key)
		if document.Equal(old, f.Value) {
			continue
		}
		if f.Key != "outputs" {
			out = append(out, f.Key)
			continue
		}
		for _, value := range f.Value.Fields() {
			if !document.Equal(old.Get(value.Key), value.Value) {
				out = append(out, "outputs "+value.Key)
			}
		}
	}
	return out
}
