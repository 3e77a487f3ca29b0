package terraform

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// optIn is the line in the root module that allows sensitive outputs to be observed:
//
//	# gitopsctr:observe-sensitive NAME [NAME ...]
//
// It stands in the Terraform source, because whoever marks an output as sensitive is the one to say that its value may be
// committed; because a change of it changes the Unit's input hash like any other change of the source; and because
// the Unit's schema is closed.
var optIn = regexp.MustCompile(`^\s*(?:#|//)\s*gitopsctr:observe-sensitive[ \t]+(\S.*)$`)

// optedIn returns the names of the outputs that the root module in dir allows to be observed although they are sensitive.
func optedIn(source fs.FS, dir string) ([]string, error) {
	entries, err := fs.ReadDir(source, dir)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, e := range entries {
		if ext := path.Ext(e.Name()); !e.Type().IsRegular() || ext != ".tf" && ext != ".tofu" {
			continue
		}
		data, err := fs.ReadFile(source, path.Join(dir, e.Name()))
		if err != nil {
			return nil, err
		}
		for line := range bytes.Lines(data) {
			if m := optIn.FindSubmatch(bytes.TrimRight(line, "\n")); m != nil {
				names = append(names, strings.FieldsFunc(string(m[1]),
					func(r rune) bool { return r == ' ' || r == '\t' || r == ',' || r == '\r' })...)
			}
		}
	}
	return names, nil
}

// checkObservable refuses, from the plan alone, to observe an output that does not exist, will be null, or is sensitive.
func (s *session) checkObservable(p *plan) error {
	allowed, err := optedIn(os.DirFS(s.dir), ".")
	if err != nil {
		return &driver.Error{Op: "read the Terraform source", Err: err}
	}
	for i, name := range s.spec.Observe {
		if _, ok := p.declared[name]; !ok {
			return s.refuseOutput(i, name, "is not declared in the Terraform source",
				"declare it, or remove it from terraform.observeOutputs; nothing was applied")
		}
		if p.null(name) {
			return s.refuseOutput(i, name, "is null in this plan, and an output that is null has no value after the apply",
				"give it a value other than null, or remove it from terraform.observeOutputs; nothing was applied")
		}
		if p.sensitive(name) && !slices.Contains(allowed, name) {
			return s.refuseOutput(i, name, "is sensitive, and observing it would commit its value in clear text",
				fmt.Sprintf("remove it from terraform.observeOutputs, or allow it with the line %q in a .tf file of %s; nothing was applied",
					"# gitopsctr:observe-sensitive "+name, s.spec.Path))
		}
	}
	return nil
}

func (s *session) refuseOutput(index int, name, detail, fix string) error {
	return &driver.Error{
		Op: "observe outputs", Detail: fmt.Sprintf("the output %q %s", name, detail),
		Pointer: fmt.Sprintf("/terraform/observeOutputs/%d", index), Fix: fix,
	}
}

// observed are the values of the observed outputs, in the order of the Unit.
type observed []observedOutput

type observedOutput struct {
	name      string
	value     *document.Node
	sensitive bool
}

func (o observed) values() *document.Node {
	n := document.NewMap()
	for _, x := range o {
		n.Add(document.NewField(x.name, x.value))
	}
	return n
}

func (o observed) get(name string) observedOutput {
	for _, x := range o {
		if x.name == name {
			return x
		}
	}
	return observedOutput{}
}

// outputsAfterEffect is outputs for an effect that is done: its evidence is still read, for a bounded time, when the run
// is being cancelled.
func (s *session) outputsAfterEffect(ctx context.Context) (observed, error) {
	grace := s.driver.options.Timeouts.Grace
	if grace <= 0 {
		grace = driver.DefaultGrace
	}
	reading, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(grace, cancel) })
	defer stop()
	return s.outputs(reading)
}

// outputs reads the observed outputs after the apply. The tool's answer holds every output in clear: it is never shown, and
// what is sensitive of it is hidden from now on.
func (s *session) outputs(ctx context.Context) (observed, error) {
	found, size := map[string]observedOutput{}, int64(0)
	var hidden secrets
	err := s.ask(ctx, step{name: "output", args: append([]string{"-no-color", "-json"}, s.variableFlags("output")...)}, func(a *answer) error {
		return a.object("the answer", func(name string) error {
			x := observedOutput{name: name, sensitive: true}
			texts := hidden
			err := a.object("the output "+name, func(key string) (err error) {
				switch {
				case key == "sensitive":
					return a.Decode(&x.sensitive)
				case key != "value":
					return a.skip("the output "+name, nil)
				case !slices.Contains(s.spec.Observe, name):
					return a.skip("the output "+name, texts.add)
				}
				var read int64
				x.value, read, err = a.value(fmt.Sprintf("the output %q", name), maxObserved-size)
				size += read
				texts.addNode(x.value)
				return err
			})
			if x.sensitive {
				hidden = texts
			}
			found[name] = x
			return err
		})
	})
	s.driver.options.Mask.Add(hidden.values...)
	if err != nil {
		return nil, s.unreadableOutputs(err)
	}
	return s.selectObserved(found)
}

// currentOutputs returns the observed outputs once the infrastructure matches p. An empty plan already holds them.
func (s *session) currentOutputs(ctx context.Context, p *plan) (observed, error) {
	if p.origin == fromState {
		found := map[string]observedOutput{}
		for name, value := range p.values {
			found[name] = observedOutput{name: name, value: value, sensitive: p.sensitive(name)}
		}
		return s.selectObserved(found)
	}
	if p.settled && len(s.spec.Observe) == 0 {
		return nil, nil
	}
	return s.outputsAfterEffect(ctx)
}

// selectObserved picks the observed outputs, and refuses those that are missing or must not be recorded.
func (s *session) selectObserved(found map[string]observedOutput) (observed, error) {
	allowed, err := optedIn(os.DirFS(s.dir), ".")
	if err != nil {
		return nil, &driver.Error{Op: "read the Terraform source", Err: err}
	}
	result := observed{}
	for i, name := range s.spec.Observe {
		x := found[name]
		if x.value == nil {
			return nil, s.refuseOutput(i, name, "has no value after the apply",
				"give it a value other than null, or remove it from terraform.observeOutputs")
		}
		if x.sensitive && !slices.Contains(allowed, name) {
			return nil, s.refuseOutput(i, name, "is sensitive", "see the plan's message; its value is recorded nowhere")
		}
		if !x.sensitive {
			s.warnOfSecret(name, x.value)
		}
		result = append(result, x)
	}
	return result, nil
}

// warnOfSecret warns of an output that nobody called sensitive and that holds a value which this run hides: it is committed.
func (s *session) warnOfSecret(name string, value *document.Node) {
	var texts secrets
	texts.addNode(value)
	for _, text := range texts.values {
		if s.driver.options.Mask.String(text) != text {
			s.warned.line(fmt.Sprintf("Warning: The output %q holds a secret of this run, and observing it commits the value in clear", name))
			s.warned.line("Mark the output as sensitive, or remove it from terraform.observeOutputs.")
			return
		}
	}
}

// unreadableOutputs explains why the answer of the tool cannot be read, without repeating any of it.
func (s *session) unreadableOutputs(err error) error {
	var failed *driver.Error
	if errors.As(err, &failed) {
		return err
	}
	var large *tooLargeError
	if errors.As(err, &large) {
		return &driver.Error{Op: "observe outputs",
			Detail:  err.Error() + ", with the outputs before it: a Receipt may not hold that much",
			Pointer: "/terraform/observeOutputs", Err: large,
			Fix: "observe a reference to the value instead, an address or a digest; the Unit is applied but not recorded"}
	}
	return &driver.Error{Op: s.tool.Name + " output", Detail: "its answer is not a JSON object"}
}
