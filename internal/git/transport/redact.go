package transport

import (
	"encoding/base64"
	"net/url"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
)

// A redactor removes secrets from messages. The zero value is ready to use.
type redactor struct {
	mu      sync.RWMutex
	secrets []string // longest first
}

// add registers a secret in every encoding in which a message may contain it.
func (r *redactor) add(user, secret string) {
	if secret == "" {
		return
	}
	forms := []string{
		secret, url.QueryEscape(secret), url.PathEscape(secret), url.UserPassword(user, secret).String(),
		base64.StdEncoding.EncodeToString([]byte(user + ":" + secret)), base64.StdEncoding.EncodeToString([]byte(secret)),
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.secrets = lists.AppendNew(r.secrets, forms...)
	slices.SortFunc(r.secrets, func(a, b string) int { return len(b) - len(a) })
}

// clean returns text without known secrets, without user names and passwords in URLs, and without control characters
// other than line breaks.
func (r *redactor) clean(text string) string {
	r.mu.RLock()
	for _, s := range r.secrets {
		text = strings.ReplaceAll(text, s, "***")
	}
	r.mu.RUnlock()
	text = RedactURLs(text)
	return strings.Map(func(c rune) rune {
		if c != '\n' && unicode.IsControl(c) {
			return -1
		}
		return c
	}, text)
}
