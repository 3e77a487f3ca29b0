package document

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestCachedYAMLEqualsDecodedYAML(t *testing.T) {
	t.Parallel()
	var cache yamlCache
	for range 2 {
		for _, input := range []yamlInput{
			{file: "a.yaml", text: "list: &l [1.10, no, {a: b}]\nagain: *l\n"},
			{file: "b.yaml", text: "list: &l [1.10, no, {a: b}]\nagain: *l\n"},
			{file: "a.yaml", text: "key: 1\nkey: 2\n", lenient: true},
			{file: "a.yaml", text: "key: 1\nkey: 2\n"},
		} {
			want, wantErr := decodeYAML(input.file, []byte(input.text), input.lenient)
			got, err := cache.decode(input.file, []byte(input.text), input.lenient)
			if diff := cmp.Diff(want, got, cmp.AllowUnexported(Node{}, parts{}, written{})); diff != "" || fmt.Sprint(err) != fmt.Sprint(wantErr) {
				t.Fatalf("%+v: want the error %v, got %v; (-want +got):\n%s", input, wantErr, err, diff)
			}
			if list := got.Get("list"); list != nil { // no later caller may see this
				list.Items()[0].Line++
				list.Items()[2].Add(NewField("added", NewNull()))
			}
		}
	}
}

func TestYAMLCacheIsBounded(t *testing.T) {
	t.Parallel()
	var cache yamlCache
	text := []byte("a: " + strings.Repeat("x", maxCachedText/4))
	for i := range 6 {
		if _, err := cache.decode(fmt.Sprintf("%d.yaml", i), text, false); err != nil {
			t.Fatal(err)
		}
		if kept := len(cache.trees); kept != i%3+1 {
			t.Errorf("after %d texts: want %d trees, got %d", i+1, i%3+1, kept)
		}
	}
}
