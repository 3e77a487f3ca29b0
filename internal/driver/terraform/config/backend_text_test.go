package config

import "testing"

func TestBackendText(t *testing.T) {
	t.Parallel()
	const plain = "terraform {\n  backend \"s3\" {\n    bucket = \"states\"\n  }\n}\n"
	for _, tt := range []struct {
		name        string
		left, right map[string]string
		same        bool
	}{
		{"equal", map[string]string{"main.tf": plain}, map[string]string{"main.tf": plain + "resource \"x\" \"y\" {}\n"}, true},
		{"in another file, laid out otherwise, with comments", map[string]string{"main.tf": plain},
			map[string]string{"backend.tf": "terraform { # where\n  // it is\n  backend   \"s3\"  {\n  bucket   = \"states\" # here\n /* and\n only */ }\n}"}, true},
		{"one is broken", map[string]string{"main.tf": plain + "resource \"x\" {{{ input ="}, map[string]string{"main.tf": plain}, true},
		{"neither has one", map[string]string{"main.tf": "x"}, map[string]string{"main.tf": "y"}, true},
		{"another type", map[string]string{"main.tf": plain}, map[string]string{"main.tf": "terraform {\n  backend \"gcs\" {\n    bucket = \"states\"\n  }\n}\n"}, false},
		{"another setting", map[string]string{"main.tf": plain}, map[string]string{"main.tf": "terraform {\n  backend \"s3\" {\n    bucket = \"other\"\n  }\n}\n"}, false},
		{"none any more", map[string]string{"main.tf": plain}, map[string]string{"main.tf": "terraform {}\n"}, false},
		{"commented out", map[string]string{"main.tf": plain}, map[string]string{"main.tf": "terraform {\n/*\n backend \"s3\" {\n    bucket = \"states\"\n  }\n*/\n}\n"}, false},
		{"cloud", map[string]string{"main.tf": "terraform {\n  cloud {\n    organization = \"a\"\n  }\n}\n"}, map[string]string{"main.tf": "terraform {\n  cloud {\n    organization = \"b\"\n  }\n}\n"}, false},
		{"JSON", map[string]string{"main.tf.json": `{"terraform": {"backend": {"s3": {"bucket": "a"}}}}`}, map[string]string{"main.tf.json": `{"terraform":[{"backend":{"s3":{"bucket":"a"}}}], "x": 1}`}, true},
		{"other JSON", map[string]string{"main.tf.json": `{"terraform": {"backend": {"s3": {"bucket": "a"}}}}`}, map[string]string{"main.tf.json": `{"terraform": {"backend": {"s3": {"bucket": "b"}}}}`}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			texts := [2]string{}
			for i, files := range []map[string]string{tt.left, tt.right} {
				data := map[string][]byte{}
				for name, text := range files {
					data[name] = []byte(text)
				}
				texts[i] = BackendText(data)
			}
			if got := texts[0] == texts[1]; got != tt.same {
				t.Errorf("want the same: %t, got %q and %q", tt.same, texts[0], texts[1])
			}
		})
	}
}
