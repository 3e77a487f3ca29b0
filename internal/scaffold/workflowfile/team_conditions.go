package workflowfile

import (
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// The condition of a test or follower has a part that the team wrote and a part that an update generates. The functions in this file
// join the two, and separate them again for the next update.

// The comments above generated conditions.
const (
	testRemark     = "# Runs after its stage, and whenever a later stage has work. gitopsctr create workflow writes this condition."
	followerRemark = "# Runs after its stage, even if an earlier stage was skipped. gitopsctr create workflow writes this condition."
)

func isGeneratedRemark(comment string) bool {
	return comment == testRemark || comment == followerRemark
}

// setCondition writes a job's condition, after the team's own if there is one. A comment of the team takes the place of the remark.
func setCondition(job *yaml.Node, own string, generated expression, remark string) {
	text := strings.Join(generated, "\n")
	if own != "" {
		text = "(" + own + ")\n&& " + text
	}
	if field(job, "if") == nil {
		at := 2*slices.Index(keys(job), "needs") + 2
		job.Content = slices.Insert(job.Content, at, textNode("if"), textNode(""))
	}
	at := 2 * slices.Index(keys(job), "if")
	key := job.Content[at]
	value := textNode(text)
	if key.HeadComment == "" || isGeneratedRemark(key.HeadComment) {
		key.HeadComment = remark
	}
	value.Style = yaml.LiteralStyle
	value.LineComment = job.Content[at+1].LineComment
	job.Style = 0 // block style
	job.Content[at+1] = value
}

// removeGeneratedCondition undoes setCondition, if that wrote the job's condition.
func removeGeneratedCondition(job *yaml.Node) {
	text := strings.TrimSpace(textOf(field(job, "if")))
	if !writtenCondition.MatchString(text) {
		return
	}
	own := ownCondition(text)
	if own == "" {
		remove(job, "if")
		return
	}
	at := 2 * slices.Index(keys(job), "if")
	if key := job.Content[at]; isGeneratedRemark(key.HeadComment) {
		key.HeadComment = ""
	}
	job.Content[at+1] = textNode(own)
}

// The generated lines after nothingFailed, as patterns.
const (
	testLines     = `\n.*'start'.*inputs\.operation\)\)`
	followerLines = `(?:\n&& needs\.[\w-]+\.result == 'success')+`
)

var (
	statusFunction = regexp.MustCompile(`(?i)\b(always|success|failure|cancelled)\(\)`)
	// writtenCondition matches the result of setCondition, and captures the team's part.
	writtenCondition = regexp.MustCompile(`(?s)^(?:\((.*)\)\n&& )?` + regexp.QuoteMeta(nothingFailed) + `(?:` + testLines + `|` + followerLines + `)$`)
	braces           = regexp.MustCompile(`(?s)^\$\{\{(.*)\}\}$`)
)

// ownCondition returns the part of a job's condition that the team wrote, without braces.
func ownCondition(text string) string {
	text = strings.TrimSpace(text)
	if match := writtenCondition.FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return strings.TrimSpace(braces.ReplaceAllString(text, "$1"))
}
