package imageref

import "testing"

func TestParse(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]Reference{
		"":                                   {},
		"app":                                {Name: "app"},
		"app:1.2":                            {Name: "app", Tag: "1.2"},
		"registry.test:5000/app":             {Name: "registry.test:5000/app"},
		"registry.test:5000/app@sha256:ab":   {Name: "registry.test:5000/app", Digest: "sha256:ab"},
		"registry.test:5000/app:1@sha256:ab": {Name: "registry.test:5000/app", Tag: "1", Digest: "sha256:ab"},
		"registry.test:${PORT}/app":          {Name: "registry.test:${PORT}/app"},
		"${REGISTRY}/app:${TAG}":             {Name: "${REGISTRY}/app", Tag: "${TAG}"},
		"app:${TAG:-latest}":                 {Name: "app", Tag: "${TAG:-latest}"},
	} {
		if got := Parse(text); got != want {
			t.Errorf("Parse(%q): want %+v, got %+v", text, want, got)
		}
		if got := want.String(); got != text {
			t.Errorf("%+v: want %q, got %q", want, text, got)
		}
	}
}
