package action

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// changesJSON returns changes as one line of JSON.
func changesJSON(c driver.Changes) string {
	return fmt.Sprintf(`{"create":%d,"update":%d,"replace":%d,"destroy":%d,"forget":%d,"move":%d,"import":%d}`, c.Create,
		c.Update, c.Replace, c.Destroy, c.Forget, c.Move, c.Import)
}

// outputsOf returns the outputs that apply to a result.
func outputsOf(result Result, t tally) []stepfile.Output {
	run := result.Run
	var out []stepfile.Output
	add := func(name, value string) { out = append(out, stepfile.Output{Name: name, Value: value}) }
	if result.Prepared {
		add("active", fmt.Sprint(result.Revision != ""))
		add("desired_revision", result.Revision)
	}
	if result.Shards != nil {
		add("matrix", matrixOf(result.Shards))
	}
	if result.Rollback != nil {
		add("rollback-revision", result.Rollback.Target)
	}
	out = append(out, result.Published()...)
	add("reconciled", fmt.Sprint(t.reconciled))
	for _, o := range out { // each name with underscores also exists with hyphens
		if alias := strings.ReplaceAll(o.Name, "_", "-"); alias != o.Name {
			add(alias, o.Value)
		}
	}
	if !result.Prepared && run.DesiredRevision != "" {
		add("desired-revision", run.DesiredRevision)
	}
	if run.ObservedRevision != "" {
		add("observed-revision", run.ObservedRevision)
	}
	if t.result == "" {
		return out
	}
	add("result", string(t.result))
	add("drivers-ran", jsonList(t.ran))
	add("changed-units", jsonList(t.changed))
	add("waiting-units", jsonList(t.waiting))
	add("failed-units", jsonList(t.failed))
	add("drifted-units", jsonList(t.drifted))
	add("waiting", jsonList(t.waiting))
	add("failed", jsonList(t.failed))
	add("drifted", jsonList(t.drifted))
	if run.Operation == report.OpPlan || run.Operation == report.OpConverge {
		add("changes", changesJSON(t.changes))
	}
	if run.Operation == report.OpPlan {
		add("destroys", strconv.Itoa(t.destroys))
		add("plan-json", t.planJSON)
		add("comment-url", t.commentURL)
	}
	if result.JSON != "" {
		if text := oneLine(result.JSON); len(text) <= maxJSON {
			add("json", text)
		}
	}
	if run.Operation == report.OpVerify && t.planJSON != "" {
		add("plan-json", t.planJSON)
	}
	return out
}

// maxJSON is the maximum length in bytes of the json output. A job's outputs are limited to 1 MB together.
const maxJSON = 900_000

// oneLine compacts JSON.
func oneLine(text string) string {
	var out bytes.Buffer
	if json.Compact(&out, []byte(text)) != nil {
		return ""
	}
	return out.String()
}

// jsonList encodes names as a JSON array on one line.
func jsonList(names []string) string {
	text, _ := json.Marshal(append([]string{}, names...)) // strings always have a JSON form
	return string(text)
}

// maxShards is how many jobs a matrix may have.
const maxShards = 256

// matrixOf returns a job matrix with one row per shard, as one line of JSON.
func matrixOf(shards [][]string) string {
	type row struct {
		Shard int    `json:"shard"`
		Of    int    `json:"of"`
		Units string `json:"units"`
	}
	rows := make([]row, len(shards))
	for i, units := range shards {
		rows[i] = row{i + 1, len(shards), strings.Join(units, ",")}
	}
	text, _ := json.Marshal(map[string][]row{"include": rows}) // numbers and strings always have a JSON form
	return string(text)
}
