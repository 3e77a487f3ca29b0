package transport

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"github.com/gitopsctr/gitopsctr/internal/base/publicurl"
)

// An address is a parsed remote URL or path.
type address struct {
	// shown is the address for messages. It has no query or fragment, and no user name or password of a URL.
	shown   string
	secrets []secret
}

// A secret is a password or token found in an address, with its user name.
type secret struct{ user, text string }

// minQuerySecret is the minimum length of a query value that is redacted. Shorter ones would garble messages.
const minQuerySecret = 6

var schemeOf = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9+.-]*://`)

// parseAddress parses a URL, user@host:path or a path. It returns a form that is safe to show, and the secrets that the address contains,
// so that they can be redacted from messages. Its errors never quote the input, which may contain a password.
func parseAddress(raw string) (address, error) {
	if strings.ContainsFunc(raw, unicode.IsControl) {
		return address{}, errors.New("the remote's URL has a control character in it; correct it with: git remote set-url")
	}
	if scheme := schemeOf.FindString(raw); scheme != "" {
		return parseURL(raw, len(scheme))
	}
	if helper, _, ok := strings.Cut(raw, "::"); ok && !strings.ContainsAny(helper, "/:@") {
		return address{}, fmt.Errorf("the remote's URL begins with %s::, but remote helpers are not supported; use https, ssh or a path", helper)
	}
	if hasSCPPassword(raw) {
		return address{}, errors.New("the remote's URL has the form user:password@host, but SSH takes no password from there; " +
			"write user@host:path and use a key, or an https:// URL with a token from the environment")
	}
	a := address{shown: RedactURLs(raw)}
	// A URL that lost its scheme, such as //user:password@host/path, counts as a path, but its password is still a secret.
	if found := scpInText.FindString(raw); found != "" && a.shown != raw {
		_, password, _ := strings.Cut(found[:strings.LastIndex(found, "@")], ":")
		a.secrets = append(a.secrets, secret{"", password})
	}
	return a, nil
}

// hasSCPPassword reports whether an address without a scheme has the form user:password@host:path or user:password@host/path.
func hasSCPPassword(raw string) bool {
	colon := strings.Index(raw, ":")
	at := strings.LastIndex(raw, "@")
	if colon < 0 || at < colon {
		return false
	}
	isLocalPath := strings.Contains(raw[:colon], "/")
	return !isLocalPath && strings.ContainsAny(raw[at:], ":/")
}

// parseURL parses an address with a scheme, and collects the secrets in its user information, query and fragment. authority is
// the offset after "://".
func parseURL(raw string, authority int) (address, error) {
	u, err := url.Parse(raw)
	if err != nil || !isPort(u.Port()) {
		return address{}, errors.New("the remote's URL cannot be read: a user name or password in it must be percent-encoded (such as %2F for /), " +
			"and a port must be a number; correct it with: git remote set-url")
	}
	var a address
	if rest := raw[authority:]; u.User != nil {
		// Messages may contain the encoded or the decoded form.
		host := publicurl.Authority(rest)
		written := host[:max(strings.LastIndex(host, "@"), 0)]
		user, password, hasPassword := strings.Cut(written, ":")
		decoded, _ := u.User.Password()
		switch {
		case hasPassword:
			a.secrets = append(a.secrets, secret{u.User.Username(), decoded}, secret{user, password})
		case u.Scheme == "http" || u.Scheme == "https": // a token may be the whole user name
			a.secrets = append(a.secrets, secret{"", u.User.Username()}, secret{"", user})
		}
	}
	for _, values := range u.Query() {
		for _, value := range values {
			if len(value) >= minQuerySecret {
				a.secrets = append(a.secrets, secret{"", value})
			}
		}
	}
	if len(u.Fragment) >= minQuerySecret {
		a.secrets = append(a.secrets, secret{"", u.Fragment}, secret{"", u.EscapedFragment()})
	}
	a.shown = publicurl.Of(u)
	return a, nil
}

// isPort reports whether port is empty or a valid number. An unescaped slash in a password usually yields an invalid port.
func isPort(port string) bool {
	_, err := strconv.ParseUint(port, 10, 16)
	return port == "" || err == nil
}

var (
	// urlInText matches a URL within a message.
	urlInText = regexp.MustCompile("[A-Za-z][A-Za-z0-9+.-]*://[^\\s\"'<>`]+")
	// scpInText matches user:password@host, followed by a colon or slash. It captures the part after the @.
	scpInText = regexp.MustCompile(`[^\s"'<>/@:]+:[^\s"'<>@]+@([A-Za-z0-9][A-Za-z0-9.-]*[:/])`)
)

// RedactURLs removes credentials, queries and fragments from every URL in text, including the form
// user:password@host:path.
func RedactURLs(text string) string {
	text = urlInText.ReplaceAllStringFunc(text, func(found string) string {
		address := publicurl.WithoutLogin(found)
		if end := strings.IndexAny(address, "?#"); end >= 0 {
			return address[:end] + trailing(address[end:])
		}
		return address
	})
	return scpInText.ReplaceAllString(text, "***@$1")
}

// trailing returns the punctuation that follows a URL in a sentence.
func trailing(text string) string { return text[len(strings.TrimRight(text, ".,;:)]")):] }

// DisplayAddress returns an address without credentials, query and fragment.
func DisplayAddress(raw string) (string, error) {
	a, err := parseAddress(raw)
	return a.shown, err
}
