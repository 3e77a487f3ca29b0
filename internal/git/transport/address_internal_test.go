package transport

import (
	"strings"
	"testing"
)

// Whatever form a password comes in, neither the address that people see nor an error repeats it.
func TestAddressHidesPasswords(t *testing.T) {
	t.Parallel()
	tests := []struct{ raw, shown, problem string }{
		{"https://h/a.git", "https://h/a.git", ""},
		{"https://u:canary@h/a.git", "https://h/a.git", ""},
		{"https://u:c%61nary@h:8443/a.git", "https://h:8443/a.git", ""},
		{"https://canary@h/a.git", "https://h/a.git", ""},
		{"https://h/a.git?token=canary", "https://h/a.git", ""},
		{"https://h/a.git?x=1&private_token=canary#canary", "https://h/a.git", ""},
		{"https://u:canary@h/a.git?access_token=canary", "https://h/a.git", ""},
		{"ssh://git:canary@h/a.git", "ssh://h/a.git", ""},
		{"git@h:o/a.git", "git@h:o/a.git", ""},
		{"h:o/a@b.git", "h:o/a@b.git", ""},
		{"/srv/a.git", "/srv/a.git", ""},
		{"../a@b:c.git", "../a@b:c.git", ""},
		{"//u:canary@h/a.git", "//***@h/a.git", ""},
		{"https//u:canary@h/a.git", "https//***@h/a.git", ""},
		{"user:canary@h:o/a.git", "", "SSH takes no password"},
		{"user:c/canary@h:o/a.git", "", "SSH takes no password"},
		{"user:canary@h/a.git", "", "SSH takes no password"},
		{"https://u:canary/x@h/a.git", "", "percent-encoded"},
		{"https://u:4711000/canary@h/a.git", "", "percent-encoded"},
		{"https://u:%zzcanary@h/a.git", "", "percent-encoded"},
		{"https://u:canary@h:port/a.git", "", "percent-encoded"},
		{"https://u:canary\n@h/a.git", "", "control character"},
		{"ext::sh -c canary", "", "begins with ext::"},
	}
	for _, tt := range tests {
		a, err := parseAddress(tt.raw)
		if a.shown != tt.shown || (err == nil) != (tt.problem == "") || err != nil && !strings.Contains(err.Error(), tt.problem) {
			t.Errorf("%s: shown %q, error %v, want %q and %q", tt.raw, a.shown, err, tt.shown, tt.problem)
		}
		if _, err = New(tt.raw, Options{Credentials: Credentials{}, IdleTimeout: 0}); err != nil && strings.Contains(err.Error(), "canary") {
			t.Errorf("%s: %v", tt.raw, err)
		}
		r := &redactor{}
		for _, s := range a.secrets {
			r.add(s.user, s.text)
		}
		for _, text := range []string{"fatal: unable to access '" + tt.raw + "/': no", "Get \"" + tt.raw + "/info/refs?service=git-upload-pack\": refused", "refused " + tt.raw + "."} {
			if !strings.HasPrefix(tt.raw, "ext::") && !strings.Contains(tt.raw, "\n") && strings.Contains(r.clean(text), "canary") {
				t.Errorf("%s: %s", tt.raw, r.clean(text))
			}
		}
	}
}
