package clone

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/go-git/go-git/v5/config"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// RemoteURL returns a remote's URL with insteadOf rules applied. Without Git, only the clone's own configuration is read.
func (c *Clone) RemoteURL(ctx context.Context, name string) (string, error) {
	if url := c.gitConfig().literalURL(name); url != "" {
		return url, nil
	}
	if out, err := c.git(ctx, nil, "remote", "get-url", "--", name); err == nil {
		if url := strings.TrimSpace(string(out)); url != "" {
			return url, nil
		}
	}
	file, err := os.Open(filepath.Join(c.commonDir, "config"))
	if err != nil {
		return "", fmt.Errorf("remote %q: %w", name, err)
	}
	defer func() { _ = file.Close() }()
	cfg, err := config.ReadConfig(file)
	if err != nil {
		return "", fmt.Errorf("remote %q: the clone's configuration cannot be read: %w", name, err)
	}
	r, ok := cfg.Remotes[name]
	if !ok || len(r.URLs) == 0 {
		return "", fmt.Errorf("the clone has no remote %q; add it with: git remote add %s URL", name, name)
	}
	return r.URLs[0], nil
}

// CheckPushURL returns an error if a remote has push URLs and none of them names the repository at fetchURL. shown is fetchURL
// without credentials, for the message.
func (c *Clone) CheckPushURL(ctx context.Context, name, fetchURL, shown string) error {
	pushURLs := c.settings().Section("remote").Subsection(name).OptionAll("pushurl")
	if len(pushURLs) == 0 {
		return nil
	}
	if out, err := c.git(ctx, nil, "remote", "get-url", "--push", "--all", "--", name); err == nil { // insteadOf rules apply
		pushURLs = strings.Split(strings.TrimSpace(string(out)), "\n")
	}
	shownPushURL := "an address that cannot be read"
	for _, pushURL := range pushURLs {
		if c.sameRepository(pushURL, fetchURL) {
			return nil
		}
		if shown, err := transport.DisplayAddress(pushURL); err == nil {
			shownPushURL = shown
		}
	}
	return fmt.Errorf("remote.%[1]s.pushurl names another repository (%[3]s) than the one that is read (%[2]s), and state has to be in one; "+
		"add a separate remote: git remote add state ADDRESS, and --remote state; or remove the setting: git config --unset-all remote.%[1]s.pushurl",
		name, shown, shownPushURL)
}

// sameRepository reports whether two addresses name one repository, ignoring the protocol.
func (c *Clone) sameRepository(a, b string) bool {
	// location turns both git@example.com:Team/app.git and https://example.com/team/app into example.com/team/app.
	location := func(address string) string {
		identity, err := c.RepositoryIdentity(address)
		if err != nil {
			return address
		}
		scheme, rest, _ := strings.Cut(identity, "://")
		if scheme == "file" {
			return identity
		}
		host, path, _ := strings.Cut(rest, "/")
		if name, _, err := net.SplitHostPort(host); err == nil {
			host = name
		}
		return strings.TrimPrefix(host, "ssh.") + "/" + strings.ToLower(strings.TrimSuffix(strings.TrimRight(path, "/"), ".git"))
	}
	return location(a) == location(b)
}

// RepositoryIdentity is [transport.RepositoryIdentity] relative to the clone.
func (c *Clone) RepositoryIdentity(address string) (string, error) {
	return transport.RepositoryIdentity(address, c.Root(), c.home())
}

// home returns the user's home directory, or "" if it is not known.
func (c *Clone) home() string {
	if c == nil {
		return ""
	}
	for _, entry := range c.environ {
		if value, ok := strings.CutPrefix(entry, "HOME="); ok {
			return value
		}
	}
	return ""
}

// Proxy returns the setting remote.NAME.proxy of the clone's own configuration, or "".
func (c *Clone) Proxy(name string) string {
	return c.settings().Section("remote").Subsection(name).Option("proxy")
}

// TransportOptions returns the options with which a connection reads the clone's settings and asks its credential helpers.
func (c *Clone) TransportOptions() transport.Options {
	if c == nil {
		return transport.Options{}
	}
	return transport.Options{Dir: c.root, Git: c.git, Untrusted: c.untrusted}
}

// ResolveAddress makes a path absolute, and applies Git's insteadOf rules to any other address.
func (c *Clone) ResolveAddress(ctx context.Context, address string) string {
	if transport.IsPath(address) {
		return transport.LocalPath(address, c.Root(), c.home())
	}
	if c == nil {
		return address
	}
	out, err := c.git(ctx, nil, "ls-remote", "--get-url", "--", address)
	if err != nil {
		return address // Git may not be installed
	}
	return cmp.Or(strings.TrimSpace(string(out)), address)
}
