package gitstate

import "regexp"

// mergeMessages match the messages that GitHub and Gitea give the merge commit of a pull request.
var mergeMessages = []*regexp.Regexp{
	regexp.MustCompile(`^Merge pull request (?P<number>#\d+) from \S+\s*\n(?P<title>\S[^\r\n]*)`),
	regexp.MustCompile(`^Merge pull request '(?P<title>.+)' \((?P<number>[#!]\d+)\) from `),
}

// Title describes the commit to users. It is the subject, except for the merge of a pull request: those subjects all begin alike, so it
// returns the pull request's title and number, as the subject of a squash merge has them.
func (s *Snapshot) Title() string {
	for _, pattern := range mergeMessages {
		if match := pattern.FindStringSubmatchIndex(s.message); match != nil {
			return string(pattern.ExpandString(nil, "$title ($number)", s.message, match))
		}
	}
	return s.Subject()
}
