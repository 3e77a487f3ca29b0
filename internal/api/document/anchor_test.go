package document

import "testing"

func TestAnchorsOfSharedObjects(t *testing.T) {
	t.Parallel()
	env := NewMap(NewField("m", NewMap(NewField("k", NewInt(1)), NewField("l", NewList(NewInt(1))))), NewField("e", NewList()), NewField("o", NewMap()), NewField("s", NewString("x"))).Share()
	m, l, e, o, s := env.Get("m"), env.Path("m", "l"), env.Get("e"), env.Get("o"), env.Get("s")
	for name, tc := range map[string]struct {
		in   *Node
		want string
	}{
		"once":                  {NewMap(NewField("a", m)), "a:\n  k: 1\n  l:\n  - 1\n"},
		"mapping":               {NewMap(NewField("a", m), NewField("b", m)), "a: &id001\n  k: 1\n  l:\n  - 1\nb: *id001\n"},
		"list":                  {NewMap(NewField("a", l), NewField("b", l)), "a: &id001\n- 1\nb: *id001\n"},
		"nested first":          {NewMap(NewField("a", l), NewField("b", m)), "a: &id001\n- 1\nb:\n  k: 1\n  l: *id001\n"},
		"in lists":              {NewMap(NewField("a", NewList(m, NewList(l), m))), "a:\n- &id002\n  k: 1\n  l: &id001\n  - 1\n- - *id001\n- *id002\n"},
		"list in a list":        {NewMap(NewField("a", NewList(l, l))), "a:\n- &id001\n  - 1\n- *id001\n"},
		"empty":                 {NewMap(NewField("a", e), NewField("b", NewList(e, o)), NewField("c", o)), "a: &id001 []\nb:\n- *id001\n- &id002 {}\nc: *id002\n"},
		"strings have none":     {NewMap(NewField("a", s), NewField("b", s)), "a: x\nb: x\n"},
		"complex key":           {NewMap(NewField("", m), NewField("b", m), NewField("\n", l)), "? ''\n: &id001\n  k: 1\n  l: &id002\n  - 1\nb: *id001\n? '\n\n  '\n: *id002\n"},
		"a changed copy":        {NewMap(NewField("a", m.With("k", NewInt(2))), NewField("b", m)), "a:\n  k: 2\n  l: &id001\n  - 1\nb:\n  k: 1\n  l: *id001\n"},
		"an object of its own":  {NewMap(NewField("a", m.Unshared()), NewField("b", m.Unshared())), "a:\n  k: 1\n  l: &id001\n  - 1\nb:\n  k: 1\n  l: *id001\n"},
		"the same copied value": {NewMap(NewField("a", m.Compact()), NewField("b", m.Compact())), "a:\n  k: 1\n  l:\n  - 1\nb:\n  k: 1\n  l:\n  - 1\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := string(EncodeYAML(tc.in))
			if got != tc.want {
				t.Errorf("want %s\ngot %s", tc.want, got)
			}
			n, err := Decode("x.yaml", []byte(got))
			if err != nil {
				t.Fatal(err)
			}
			if !Equal(n, tc.in) {
				t.Errorf("read again: %s", CanonicalJSON(n))
			}
		})
	}
}
