package clone

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/format/config"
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
func (c *Clone) checkObjectFormat() error {
	if format := c.settings().Section("extensions").Option("objectformat"); format != "" && !strings.EqualFold(format, "sha1") {
		return fmt.Errorf("the repository %s has the object format %s, which is not supported: desired and observed documents name commits and files by SHA-1; use a repository with SHA-1",
			c.root, strings.ToLower(format))
	}
	return nil
}

// UserName returns Git's user.name, or "". Without Git, only the clone's own configuration is read.
func (c *Clone) UserName() string {
	if name, ok := c.gitConfig().last("user.name"); ok {
		return name
	}
	return c.settings().Section("user").Option("name")
}

// Smudges reports whether a filter of the clone changes files on checkout. It does not run the filter. Without Git, only the
// clone's own configuration is read.
func (c *Clone) Smudges(filter string) bool {
	configured := c.settings().Section("filter").Subsection(filter)
	for _, key := range []string{"process", "smudge"} {
		command, set := c.gitConfig().last("filter." + filter + "." + key)
		if !set {
			command = configured.Option(key)
		}
		if command != "" && command != "cat" {
			return true
		}
	}
	return false
}

// A gitConfig has the values of each key in all of Git's configuration, in the order in which they were set. Sections and variable
// names are in lower case. It is empty without Git.
type gitConfig map[string][]string

func (c *Clone) readGitConfig() gitConfig {
	out, err := c.git(context.Background(), nil, "config", "-z", "--list")
	if err != nil {
		return nil
	}
	config := gitConfig{}
	for entry := range strings.SplitSeq(strings.TrimSuffix(string(out), "\x00"), "\x00") {
		key, value, _ := strings.Cut(entry, "\n")
		config[key] = append(config[key], value)
	}
	return config
}

// last returns the value that applies to a key, without surrounding space.
func (g gitConfig) last(key string) (value string, set bool) {
	values := g[key]
	if len(values) == 0 {
		return "", false
	}
	return strings.TrimSpace(values[len(values)-1]), true
}

// literalURL returns a remote's URL if it has exactly one and no insteadOf rule matches that. Otherwise it returns "", and Git has to
// decide.
func (g gitConfig) literalURL(remote string) string {
	urls := g["remote."+remote+".url"]
	if len(urls) != 1 {
		return ""
	}
	for key, values := range g {
		for _, prefix := range values {
			if strings.HasSuffix(key, ".insteadof") && strings.HasPrefix(urls[0], prefix) {
				return ""
			}
		}
	}
	return strings.TrimSpace(urls[0])
}
