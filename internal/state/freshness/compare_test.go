package freshness

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

func TestChangedParts(t *testing.T) {
	parse := func(text string) *document.Node {
		n, err := document.Decode("test.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	for name, test := range map[string]struct {
		before, now, values string
		want                []string
	}{
		"a value that is read":        {"{id: a, zone: z}", "{id: b, zone: z}", "{net: [{id: a}]}", []string{"/id"}},
		"a value that is not read":    {"{id: a, zone: z}", "{id: b, zone: z}", "{zone: z}", nil},
		"a whole list that has grown": {"{ids: [a]}", "{ids: [a, b]}", "{ids: [a]}", []string{"/ids"}},
		"an item of a longer list":    {"{ids: [a]}", "{ids: [a, b]}", "{first: a}", nil},
		"an item that has moved":      {"{ids: [a, b]}", "{ids: [b, a]}", "{first: a}", []string{"/ids/0"}},
		"a value that is gone":        {"{db: {host: h}}", "{}", "{host: h}", []string{"/db/host"}},
		"the whole result":            {"{id: a}", "{id: a, more: 1}", "{net: {id: a}}", []string{"its result"}},
	} {
		t.Run(name, func(t *testing.T) {
			got := changedParts("", parse(test.before), parse(test.now), []*document.Node{parse(test.values)})
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
