package publish

import (
	"net/url"
	"strings"
)

// A Server is the web address of a forge.
type Server struct{ Origin, Host string }

// IsGitHub reports whether the host name indicates GitHub.
func (f Server) IsGitHub() bool {
	enterprise := strings.HasPrefix(f.Host, "github.") || strings.Contains(f.Host, ".github.") || strings.HasSuffix(f.Host, ".ghe.com")
	return f.Host == "github.com" || enterprise
}

// ForgeOf parses a remote, given as a URL or as [user@]host:path.
func ForgeOf(remote string) (server Server, repository string, ok bool) {
	remote = strings.TrimSpace(remote)
	var host, path string
	if strings.Contains(remote, "://") {
		u, err := url.Parse(remote)
		if err != nil || u.Scheme == "file" {
			return Server{}, "", false
		}
		host = u.Hostname()
		path = u.Path
		server.Origin = "https://" + strings.ToLower(host)
		if strings.HasPrefix(u.Scheme, "http") {
			server.Origin = strings.ToLower(u.Scheme + "://" + u.Host)
		}
	} else {
		var rest string
		if rest, path, ok = strings.Cut(remote, ":"); !ok || strings.Contains(rest, "/") {
			return Server{}, "", false
		}
		host = rest[strings.LastIndexByte(rest, '@')+1:]
		server.Origin = "https://" + strings.ToLower(host)
	}
	server.Host = strings.TrimPrefix(strings.ToLower(host), "www.")
	repository = strings.TrimSuffix(strings.Trim(path, "/"), ".git")
	owner, name, found := strings.Cut(repository, "/")
	hasOwnerAndName := found && owner != "" && name != ""
	return server, repository, server.Host != "" && hasOwnerAndName
}
