package workflows

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// GitHub's own library evaluates the expressions. Its workflow parser is not used, because that keeps the indentation of block scalars, which
// the runner removes.

// contexts holds the values that an expression may read, such as github and needs. Reading any other context is an error, as on GitHub.
type contexts map[string]any

// with returns the contexts and one more.
func (c contexts) with(name string, value any) contexts {
	c = maps.Clone(c)
	c[name] = value
	return c
}

// A status is that of a job's earlier steps, or of all jobs that a job needs, also indirectly. After a skipped job, neither field is set.
type status struct{ success, failure bool }

var (
	embeddedExpression = regexp.MustCompile(`(?s)\$\{\{(.*?)\}\}`)
	statusFunction     = regexp.MustCompile(`(?i)\b(always|cancelled|failure|success)\(`)
)

// holds evaluates the "if" of a job or a step, which may be empty. Unless it calls a status function, it also requires success().
func (c contexts) holds(t *testing.T, condition string, s status) bool {
	t.Helper()
	condition = cmp.Or(withoutBraces(condition), "true")
	if !statusFunction.MatchString(condition) {
		condition = "success() && (" + condition + ")"
	}
	functions := map[string]bool{"always": true, "cancelled": false, "failure": s.failure, "success": s.success}
	return evaluate(t, question{"!!(" + condition + ")", c, functions}).Text == "true"
}

// expand replaces each ${{ }} in text by its value.
func (c contexts) expand(t *testing.T, text string) string {
	t.Helper()
	return embeddedExpression.ReplaceAllStringFunc(text, func(embedded string) string {
		return evaluate(t, question{Expression: withoutBraces(embedded), Contexts: c}).Text
	})
}

// expandAll expands the values of a mapping.
func (c contexts) expandAll(t *testing.T, entries map[string]string) map[string]string {
	t.Helper()
	values := map[string]string{}
	for name, text := range entries {
		values[name] = c.expand(t, text)
	}
	return values
}

// list evaluates a ${{ }} whose value is a list of strings.
func (c contexts) list(t *testing.T, text string) (items []string) {
	t.Helper()
	check(t, json.Unmarshal(evaluate(t, question{Expression: withoutBraces(text), Contexts: c}).Value, &items))
	return items
}

// withoutBraces returns the expression of a text that is one ${{ }}, and any other text as it is.
func withoutBraces(text string) string {
	if match := embeddedExpression.FindStringSubmatch(text); match != nil && match[0] == strings.TrimSpace(text) {
		return match[1]
	}
	return text
}

// A question and an answer are the lines that testdata/expressions.mjs reads and writes.
type (
	question struct {
		Expression string          `json:"expression"`
		Contexts   contexts        `json:"contexts"`
		Status     map[string]bool `json:"status"`
	}
	answer struct {
		Value       json.RawMessage
		Text, Error string
	}
)

// An evaluator is a process of that script. It ends with its input, when the tests exit.
type evaluator struct {
	mu        sync.Mutex
	questions *json.Encoder
	answers   *json.Decoder
}

const libraryVariable = "GITOPSCTR_TEST_EXPRESSIONS"

var sharedEvaluator = sync.OnceValues(func() (*evaluator, error) {
	node := exec.Command(cmp.Or(os.Getenv("GITOPSCTR_TEST_NODE"), "node"), "testdata/expressions.mjs", os.Getenv(libraryVariable))
	in, inErr := node.StdinPipe()
	out, outErr := node.StdoutPipe()
	return &evaluator{questions: json.NewEncoder(in), answers: json.NewDecoder(out)}, errors.Join(inErr, outErr, node.Start())
})

func evaluate(t *testing.T, q question) (a answer) {
	t.Helper()
	if os.Getenv(libraryVariable) == "" {
		hosttest.Missing(t, "workflows need the library @actions/expressions; hack/test.sh --all installs it")
	}
	e, err := sharedEvaluator()
	check(t, err)
	e.mu.Lock()
	defer e.mu.Unlock()
	check(t, errors.Join(e.questions.Encode(q), e.answers.Decode(&a)))
	if a.Error != "" {
		t.Fatalf("%s: %s", q.Expression, a.Error)
	}
	return a
}
