package undeclared

import (
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// UnitFiles maps the name of each of the environment's Units to its file in the worktree. The name is the file's stem.
func UnitFiles(repo *environment.Repository, s *environment.Scope) (map[string]string, error) {
	return authored.ByName(repo.Work, authored.UnitsOf(s.Project.EnvironmentsPath, s.Environment))
}

// UnitFile is the file of an authored Unit, "" when there is none.
func UnitFile(tree *authored.Tree, s *environment.Scope, name string) (string, error) {
	files, err := authored.Documents(tree, authored.UnitsOf(s.Project.EnvironmentsPath, s.Environment))
	for _, file := range files {
		if stem, _ := authored.Stem(file); stem == name {
			return file, nil
		}
	}
	return "", err
}
