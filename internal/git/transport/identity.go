package transport

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// identitySchemes are the URL schemes that documents may use for a repository.
var identitySchemes = []string{"file", "git", "http", "https", "ssh"}

var scpAddress = regexp.MustCompile(`^(?:[^/@:]+@)?([^/@:]+):(.*)$`)

// RepositoryIdentity returns the canonical, credential-free form of an address. Paths are relative to root, "~" is home, and symbolic links
// are resolved. Errors do not quote the address.
func RepositoryIdentity(address, root, home string) (string, error) {
	switch {
	case address == ".":
		return ".", nil
	case address == "", strings.ContainsAny(address, "\r\n\x00"), strings.HasPrefix(address, "-"),
		strings.Contains(address, "::"), strings.ContainsAny(address, "?#"):
		return "", errors.New("is not a repository address: it must be a URL without query, user@host:path, or a path")
	}
	if !schemeOf.MatchString(address) {
		if found := scpAddress.FindStringSubmatch(address); found != nil {
			return "ssh://" + strings.ToLower(found[1]) + "/" + strings.TrimLeft(found[2], "/"), nil
		}
		return pathIdentity(address, root, home), nil
	}
	u, err := url.Parse(address)
	if err != nil {
		return "", errors.New("cannot be read as a URL: a user name or password in it must be percent-encoded, and a port must be a number")
	}
	scheme := strings.ToLower(u.Scheme)
	switch {
	case !slices.Contains(identitySchemes, scheme):
		return "", fmt.Errorf("has the scheme %s; use https, ssh, or a path", scheme)
	case scheme == "file" && u.Host != "" && !strings.EqualFold(u.Host, "localhost"):
		return "", errors.New("is a file URL of another machine; use https or ssh")
	case scheme == "file":
		return "file://" + u.EscapedPath(), nil
	case u.Hostname() == "":
		return "", errors.New("names no host")
	}
	path := cmp.Or(strings.TrimRight(u.EscapedPath(), "/"), "/")
	return scheme + "://" + strings.ToLower(u.Host) + path, nil
}

// pathIdentity returns the file URL of a local repository.
func pathIdentity(path, root, home string) string {
	path = LocalPath(path, root, home)
	if real, err := filepath.EvalSymlinks(path); err == nil {
		path = real
	}
	return "file://" + strings.NewReplacer("+", "%20", "%2F", "/").Replace(url.QueryEscape(path))
}

// LocalPath makes the path of a repository absolute, expanding "~".
func LocalPath(path, root, home string) string {
	inHome := path == "~" || strings.HasPrefix(path, "~/")
	if inHome && home != "" {
		path = home + strings.TrimPrefix(path, "~")
	}
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return filepath.Join(root, path)
}

// IsPath reports whether an address is a local path.
func IsPath(address string) bool {
	return !schemeOf.MatchString(address) && !scpAddress.MatchString(address)
}

// isRelativePath reports whether Git resolves a remote URL relative to the clone.
func isRelativePath(remote string) bool {
	if strings.HasPrefix(remote, "./") || strings.HasPrefix(remote, "../") {
		return true
	}
	return !strings.Contains(remote, ":") && !filepath.IsAbs(remote)
}
