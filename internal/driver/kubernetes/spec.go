package kubernetes

import (
	"fmt"
	"io/fs"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// Check refuses empty strings, timeouts that are not positive, and patterns that leave the source.
// All of this the schema lets pass.
func (*Driver) Check(authored *document.Node) error {
	how, delivery := authored.Get("materialize"), authored.Get("delivery")
	for _, f := range []struct {
		in      *document.Node
		pointer string
		names   []string
	}{
		{how, "/materialize", []string{"releaseName", "namespace", "kubeVersion"}},
		{delivery, "/delivery", []string{"kubeContext", "namespace"}},
		{delivery.Get("observer"), "/delivery/observer", []string{"application", "applicationNamespace", "argocdContext", "kubeContext"}},
	} {
		if err := checkTexts(f.in, f.pointer, f.names...); err != nil {
			return err
		}
	}
	if paths := how.Get("paths"); !paths.IsNull() {
		for i, p := range paths.Items() {
			if err := source.CheckPath(p.Str()); err != nil {
				return invalid(fmt.Sprintf("/materialize/paths/%d", i), err.Error(), "write a pattern below source.path, such as **/*.yaml")
			}
		}
	}
	for i, file := range stringsOf(how.Get("valuesFiles")) {
		if path.IsAbs(file) || !fs.ValidPath(path.Join(authored.Path("source", "path").Str(), file)) {
			return invalid(fmt.Sprintf("/materialize/valuesFiles/%d", i), file+" is outside the repository", "write a path relative to source.path")
		}
	}
	if err := checkTimeout(delivery.Get("observer"), "/delivery/observer"); err != nil {
		return err
	}
	if waits := delivery.Get("wait"); !waits.IsNull() {
		for i, w := range waits.Items() {
			pointer := fmt.Sprintf("/delivery/wait/%d", i)
			if err := checkTexts(w, pointer, "resource", "namespace", "condition"); err != nil {
				return err
			}
			if err := checkTimeout(w, pointer); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkTexts refuses empty strings.
func checkTexts(in *document.Node, pointer string, names ...string) error {
	for _, name := range names {
		if n := in.Get(name); n != nil && n.Kind == document.String && n.Str() == "" {
			return invalid(pointer+"/"+name, "is empty", "give it a value")
		}
	}
	return nil
}

func checkTimeout(in *document.Node, pointer string) error {
	n := in.Get("timeoutSeconds")
	if n.IsNull() {
		return nil
	}
	if seconds, ok := n.Int64(); ok && seconds <= 0 {
		return invalid(pointer+"/timeoutSeconds", fmt.Sprintf("is %d", seconds), "give it a number of seconds above 0")
	}
	return nil
}

// invalid returns an error in the Unit's own document.
func invalid(pointer, detail, fix string) error {
	return &driver.Error{Op: "spec" + pointer, Detail: detail, Pointer: pointer, Fix: fix}
}
