package gitstate

import (
	"context"
	"strings"
)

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
