package driver

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"io"
	"maps"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

// minSecret is the length in bytes of the shortest redacted value. Shorter ones would garble the log and could be guessed from it.
const minSecret = 6

const masked = "***"

// A Masker redacts secrets, which may be added during a run. It is safe for concurrent use. A nil Masker redacts nothing.
type Masker struct {
	mu        sync.Mutex
	secrets   map[string]bool
	redaction atomic.Pointer[redaction]
	// earlier has a Masker for each NameRule, with the same secrets and with the names that its releases redacted.
	earlier []*Masker
}

// redaction is an immutable snapshot of a Masker's secrets.
type redaction struct {
	replacer *strings.Replacer
	longest  int
}

// NewMasker returns a Masker for the values; see Add.
func NewMasker(values ...string) *Masker {
	m := &Masker{secrets: map[string]bool{}}
	for range nameRules {
		m.earlier = append(m.earlier, &Masker{secrets: map[string]bool{}})
	}
	m.Add(values...)
	return m
}

// Add redacts the values and their SecretForms from now on. It works line by line, and skips lines of fewer than six bytes.
func (m *Masker) Add(values ...string) {
	if m == nil {
		return
	}
	for _, earlier := range m.earlier {
		earlier.Add(values...)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	before := len(m.secrets)
	for _, value := range values {
		for line := range strings.Lines(value) {
			m.add(escapedForms(strings.TrimSpace(line)))
		}
		m.add(SecretForms(value))
	}
	if len(m.secrets) > before {
		m.redaction.Store(newRedaction(m.secrets))
	}
}

func (m *Masker) add(secrets []string) {
	for _, secret := range secrets {
		if secret = strings.TrimSpace(secret); len(secret) >= minSecret && !strings.Contains(secret, "\n") {
			m.secrets[secret] = true
		}
	}
}

// SecretForms returns the spellings by which a whole secret is recognized within other text, or nil if it is too short for that.
func SecretForms(value string) []string {
	if len(strings.TrimSpace(value)) < minSecret {
		return nil
	}
	forms := append(escapedForms(value), base64.StdEncoding.EncodeToString([]byte(value)), base64.URLEncoding.EncodeToString([]byte(value)))
	// Within a longer text, the encoding depends on the offset. The characters at both ends depend on the neighbours too.
	for offset := range 3 {
		encoded := base64.StdEncoding.EncodeToString(append(make([]byte, offset), value...))
		forms = append(forms, encoded[(offset*8+5)/6:(offset+len(value))*8/6])
	}
	return forms
}

// escapedForms returns a value as it is, and escaped for JSON, HCL and URLs.
func escapedForms(value string) []string {
	forms := []string{strings.TrimSpace(value), url.QueryEscape(value), url.PathEscape(value)}
	for _, escapeHTML := range []bool{false, true} {
		var quoted strings.Builder
		encoder := json.NewEncoder(&quoted)
		encoder.SetEscapeHTML(escapeHTML)
		_ = encoder.Encode(value) // a string always encodes
		text := strings.TrimSuffix(quoted.String()[1:], "\"\n")
		forms = append(forms, text, strings.NewReplacer("${", "$${", "%{", "%%{").Replace(text))
	}
	return forms
}

func newRedaction(found map[string]bool) *redaction {
	// Longest first: at one place the replacer takes the first that fits.
	secrets := slices.SortedFunc(maps.Keys(found), func(a, b string) int {
		return cmp.Or(len(b)-len(a), strings.Compare(a, b))
	})
	pairs := make([]string, 0, 2*len(secrets))
	for _, s := range secrets {
		pairs = append(pairs, s, masked)
	}
	return &redaction{replacer: strings.NewReplacer(pairs...), longest: len(secrets[0])}
}

// String returns s with every secret replaced by "***".
func (m *Masker) String(s string) string {
	if m == nil {
		return s
	}
	if h := m.redaction.Load(); h != nil {
		return h.replacer.Replace(s)
	}
	return s
}

// Writer returns a writer that redacts its input and writes it to w. Each Write must be whole lines, as those of Command.Log are.
func (m *Masker) Writer(w io.Writer) io.Writer {
	if m == nil {
		return w
	}
	return maskedWriter{m, w}
}

// longest is the length in bytes of the longest secret.
func (m *Masker) longest() int {
	if m == nil {
		return 0
	}
	if h := m.redaction.Load(); h != nil {
		return h.longest
	}
	return 0
}

type maskedWriter struct {
	mask *Masker
	to   io.Writer
}

func (w maskedWriter) Write(p []byte) (int, error) {
	if _, err := io.WriteString(w.to, w.mask.String(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}
