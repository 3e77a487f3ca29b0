package engine

import (
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// emitRefs tells which commits the run works on.
func (e *Engine) emitRefs(view *environment.View) {
	e.emit(report.RefRead{Plane: "desired", Ref: view.Refs.Desired, Revision: view.Desired.Revision(), Subject: view.Desired.Subject()})
	e.emit(report.RefRead{Plane: "observed", Ref: view.Refs.Observed, Revision: view.Observed.Revision(), Subject: view.Observed.Subject(),
		NotFetched: e.environments.NotFetched(view.Refs.Observed, view.Observed) != nil})
	e.tellHold(view)
}

// hasNothing tells that an environment has neither desired state nor documents of Units or Stacks in the worktree: it is new, or
// its last Unit is gone for good. Then there is nothing to do in it, and nothing wrong with it.
func (e *Engine) hasNothing(view *environment.View) bool {
	if view.Desired.Revision() != "" {
		return false
	}
	for _, collection := range authored.Collections(view.Project.EnvironmentsPath, view.Environment) {
		if files, err := authored.Documents(e.work, collection); err != nil || len(files) > 0 {
			return false
		}
	}
	return true
}

// noteNothing tells that hasNothing holds.
func (e *Engine) noteNothing(s *environment.Scope, toDo string) {
	e.emit(report.Note{Word: "NONE", Text: "nothing to " + toDo + ": environment " + s.Environment + " has no Units"})
}
