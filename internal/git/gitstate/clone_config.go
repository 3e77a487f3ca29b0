package gitstate

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/format/config"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// settings reads the clone's configuration file. An unreadable file counts as empty.
func (c *Clone) settings() *config.Config {
	settings := config.New()
	file, err := os.Open(filepath.Join(c.commonDir, "config"))
	if err != nil {
		return settings
	}
	defer func() { _ = file.Close() }()
	if err := config.NewDecoder(file).Decode(settings); err != nil {
		return config.New()
	}
	return settings
}

// checkObjectFormat returns an error unless the clone uses SHA-1 object IDs.
func (c *Clone) checkObjectFormat(settings *config.Config) error {
	if format := settings.Section("extensions").Option("objectformat"); format != "" && !strings.EqualFold(format, "sha1") {
		return fmt.Errorf("the repository %s has the object format %s, which is not supported: desired and observed documents name commits and files by SHA-1; use a repository with SHA-1",
			c.root, strings.ToLower(format))
	}
	return nil
}

// checkPushURL returns an error if a remote has push URLs and none of them names the repository at fetchURL. shown is fetchURL
// without credentials, for the message.
func (c *Clone) checkPushURL(ctx context.Context, settings *config.Config, name, fetchURL, shown string) error {
	pushURLs := settings.Section("remote").Subsection(name).OptionAll("pushurl")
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

// UserName returns Git's user.name, or "". Without Git, only the clone's own configuration is read.
func (c *Clone) UserName() string {
	if name, ok := c.gitConfig().last("user.name"); ok {
		return name
	}
	return c.settings().Section("user").Option("name")
}
