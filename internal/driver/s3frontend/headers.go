package s3frontend

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// headerRules are the rules of spec.headers. For each header, the first matching rule that sets it wins.
type headerRules []struct {
	Path         string  `json:"path"`
	CacheControl *string `json:"cacheControl"`
	ContentType  *string `json:"contentType"`
}

// headers are the HTTP headers of an object. An empty CacheControl leaves caching to the distribution.
type headers struct{ CacheControl, ContentType string }

// of returns the headers for an object: the defaults for its name, overridden by the rules that match it.
func (rules headerRules) of(key string) headers {
	h := headers{defaultCacheControl(key), cmp.Or(contentTypes[strings.ToLower(path.Ext(key))], "application/octet-stream")}
	for _, rule := range slices.Backward(rules) {
		if !doublestar.MatchUnvalidated(rule.Path, key) {
			continue
		}
		if rule.CacheControl != nil {
			h.CacheControl = *rule.CacheControl
		}
		if rule.ContentType != nil {
			h.ContentType = *rule.ContentType
		}
	}
	return h
}

// setCacheControl reports whether a rule decides the Cache-Control of an object.
func (rules headerRules) setCacheControl(key string) bool {
	for _, rule := range rules {
		if rule.CacheControl != nil && doublestar.MatchUnvalidated(rule.Path, key) {
			return true
		}
	}
	return false
}

// noRules is the fingerprint of a Unit without header rules. It also stands in for the missing fingerprint of an index that an
// older release of gitopsctr uploaded.
const noRules = "none"

// fingerprint returns a hash of the rules, by which a later run detects that they changed.
func (rules headerRules) fingerprint() string {
	if len(rules) == 0 {
		return noRules
	}
	return document.SHA256Hex(document.CanonicalJSON(document.From(rules)))
}

// isPattern reports whether glob is a valid pattern in the form of a clean relative path.
func isPattern(glob string) bool {
	return doublestar.ValidatePattern(glob) && !path.IsAbs(glob) && path.Clean(glob) == glob
}

func (rules headerRules) check() error {
	for i, rule := range rules {
		at := fmt.Sprintf("/headers/%d", i)
		switch {
		case !isPattern(rule.Path):
			return driver.Invalid(at+"/path", fmt.Sprintf("%q is not a pattern of files in the bundle", rule.Path),
				"write a glob without a leading or trailing slash, such as fonts/** or **/*.json")
		case rule.CacheControl == nil && rule.ContentType == nil:
			return driver.Invalid(at, "sets no header", "add cacheControl or contentType")
		case !isHeaderValue(rule.CacheControl):
			return driver.Invalid(at+"/cacheControl", "is not a header value", "write one line of ASCII")
		case !isHeaderValue(rule.ContentType):
			return driver.Invalid(at+"/contentType", "is not a header value", "write one line of ASCII")
		}
	}
	return nil
}

// isHeaderValue reports whether value is unset, or is printable ASCII without space at either end.
func isHeaderValue(value *string) bool {
	if value == nil {
		return true
	}
	forbidden := func(r rune) bool { return r > unicode.MaxASCII || unicode.IsControl(r) }
	return *value == strings.TrimSpace(*value) && !strings.ContainsFunc(*value, forbidden)
}

// immutable is the default Cache-Control of a file whose name has a content hash.
const immutable = "public, max-age=31536000, immutable"

func defaultCacheControl(key string) string {
	switch {
	case key == runtimeName:
		return "no-store"
	case isPage(key), isWorker(key), path.Ext(key) == ".webmanifest":
		return "no-cache"
	case hasContentHash(key):
		return immutable
	}
	return ""
}

func isPage(key string) bool { return path.Ext(key) == ".html" || path.Ext(key) == ".htm" }

// isWorker reports whether a key has a usual name of a service worker or of its companion files.
func isWorker(key string) bool {
	return slices.Contains([]string{"sw.js", "service-worker.js", "serviceworker.js", "service_worker.js", "registersw.js",
		"ngsw-worker.js", "ngsw.json", "firebase-messaging-sw.js", "flutter_service_worker.js"}, strings.ToLower(path.Base(key)))
}

var (
	// hashedDirectory matches the directories in which Next.js and SvelteKit put only versioned files.
	hashedDirectory = regexp.MustCompile(`(^|/)(_next/static|_app/immutable)/`)
	// dottedHash matches main.3f2a9c1b.chunk.js, as webpack names files.
	dottedHash = regexp.MustCompile(`\.([0-9a-f]{8,})(\.chunk)?\.\w+(\.map)?$`)
	// codeHash matches index-3f2a9c1b.js and index-B4x9Qm1a.js, as Rollup names files.
	codeHash = regexp.MustCompile(`[-.]([0-9a-f]{8,}|[\w-]{8})\.(m?js|css|wasm)(\.map)?$`)
	// hexHash matches hexadecimal numbers that have both digits and letters.
	hexHash = regexp.MustCompile(`^[0-9a-f]*([0-9][a-f]|[a-f][0-9])[0-9a-f]*$`)
	// words matches names such as settings, myWidget, SemiBold, UI-theme and 2024-v10.
	words = regexp.MustCompile(`^([A-Z]?[a-z]{2,}|[A-Z]{2,}|[a-z]?[0-9]+|[-_])+$`)
)

// hasContentHash reports whether a file's name shows that its content never changes. When in doubt it returns false, because
// browsers would otherwise cache a changed file for a year.
func hasContentHash(key string) bool {
	if m := dottedHash.FindStringSubmatch(key); m != nil && hexHash.MatchString(m[1]) {
		return true
	}
	if m := codeHash.FindStringSubmatch(key); m != nil {
		suffix := m[1]
		looksRandom := strings.ToLower(suffix) != suffix && !words.MatchString(suffix)
		if hexHash.MatchString(suffix) || looksRandom {
			return true
		}
	}
	return hashedDirectory.MatchString(key)
}

// contentTypes maps file extensions to media types. The standard library's table is not used, because it depends on the
// machine.
var contentTypes = map[string]string{
	".avif": "image/avif", ".bmp": "image/bmp", ".css": "text/css; charset=utf-8", ".csv": "text/csv; charset=utf-8",
	".eot": "application/vnd.ms-fontobject",
	".gif": "image/gif", ".gz": "application/gzip", ".htm": "text/html", ".html": "text/html", ".ico": "image/x-icon",
	".jpeg": "image/jpeg", ".jpg": "image/jpeg",
	".js": "text/javascript; charset=utf-8", ".json": "application/json", ".jsonld": "application/ld+json", ".map": "application/json",
	".md": "text/markdown; charset=utf-8", ".mjs": "text/javascript; charset=utf-8", ".mp3": "audio/mpeg",
	".mp4": "video/mp4", ".ogg": "audio/ogg",
	".otf": "font/otf", ".pdf": "application/pdf", ".png": "image/png", ".svg": "image/svg+xml", ".ttf": "font/ttf",
	".txt":  "text/plain; charset=utf-8",
	".wasm": "application/wasm", ".wav": "audio/wav", ".webm": "video/webm",
	".webmanifest": "application/manifest+json", ".webp": "image/webp",
	".woff": "font/woff", ".woff2": "font/woff2", ".xml": "application/xml", ".zip": "application/zip",
}
