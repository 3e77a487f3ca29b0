package transport

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	githttp "github.com/go-git/go-git/v5/plumbing/transport/http"
)

// A GitCommand runs a read-only Git command in the user's clone and returns its standard output.
type GitCommand func(ctx context.Context, stdin []byte, args ...string) ([]byte, error)

// extraHeaders returns the http.extraHeader values for a URL. As in Git, an empty value resets the list, and a value is
// skipped if an earlier one matched the URL more specifically.
func (git GitCommand) extraHeaders(ctx context.Context, target *url.URL) []headerAuth {
	out, err := git(ctx, nil, "config", "-z", "--get-regexp", `^http\.(.*\.)?extraheader$`)
	if err != nil { // none, or no Git
		return nil
	}
	// Each entry is "http.PATTERN.extraheader" or "http.extraheader", a line break, and the value.
	entries := strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00")
	patterns := make([]string, len(entries))
	for i, entry := range entries {
		key, _, _ := strings.Cut(entry, "\n")
		patterns[i] = strings.TrimSuffix(strings.TrimSuffix(strings.TrimPrefix(key, "http."), "extraheader"), ".")
	}
	matches, err := git.matchURL(ctx, patterns, target)
	if err != nil {
		return nil
	}
	var headers []headerAuth
	var best [2]int
	for i, entry := range entries {
		rank := exactness(patterns[i])
		if !matches[i] || slices.Compare(rank[:], best[:]) < 0 {
			continue
		}
		best = rank
		_, header, _ := strings.Cut(entry, "\n")
		if header == "" {
			headers = nil
		}
		if name, value, ok := strings.Cut(header, ":"); ok {
			headers = append(headers, headerAuth{name: http.CanonicalHeaderKey(strings.TrimSpace(name)), value: strings.TrimSpace(value)})
		}
	}
	return headers
}

// matchURL reports for each URL pattern of a Git setting whether it matches target. The pattern "" matches every URL.
//
// Git has to decide that, but --get-urlmatch returns only one value per key. So it is asked about a generated configuration in which
// pattern N has a key hN of its own.
func (git GitCommand) matchURL(ctx context.Context, patterns []string, target *url.URL) ([]bool, error) {
	var probeConfig strings.Builder
	for i, pattern := range patterns {
		section := "http"
		if pattern != "" {
			section += ` "` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(pattern) + `"`
		}
		fmt.Fprintf(&probeConfig, "[%s]\nh%d = x\n", section, i)
	}
	out, err := git(ctx, []byte(probeConfig.String()), "config", "-z", "--file", "-", "--get-urlmatch", "http", withoutUser(target))
	if err != nil {
		return nil, err
	}
	matches := make([]bool, len(patterns))
	for i := range patterns {
		matches[i] = strings.Contains("\x00"+string(out), fmt.Sprintf("\x00http.h%d\n", i))
	}
	return matches, nil
}

// exactness ranks the URL patterns of Git settings by the length of the host, then of the path.
func exactness(pattern string) [2]int {
	u, err := url.Parse(pattern)
	if err != nil {
		return [2]int{}
	}
	return [2]int{len(strings.ReplaceAll(u.Host, "*", "")), len(strings.TrimSuffix(u.Path, "/"))}
}

// credentialFill asks Git's credential helpers for a user name and password, without prompting.
func (git GitCommand) credentialFill(ctx context.Context, target *url.URL) (*githttp.BasicAuth, bool) {
	question := "url=" + withoutUser(target) + "\n"
	if user := target.User.Username(); user != "" {
		question += "username=" + user + "\n"
	}
	out, err := git(ctx, []byte(question+"\n"), "credential", "fill")
	if err != nil {
		return nil, false
	}
	var basic githttp.BasicAuth
	for line := range strings.Lines(string(out)) {
		switch key, value, _ := strings.Cut(strings.TrimRight(line, "\r\n"), "="); key {
		case "username":
			basic.Username = value
		case "password":
			basic.Password = value
		}
	}
	return &basic, basic.Password != ""
}

func withoutUser(u *url.URL) string {
	bare := *u
	bare.User = nil
	return bare.String()
}
