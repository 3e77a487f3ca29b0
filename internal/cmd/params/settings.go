package params

import (
	"time"

	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Settings are the options that configure the engine and its drivers instead of one request.
type Settings struct {
	// Directory is a directory inside the repository to work on.
	Directory string
	Author    gitstate.Identity
	// Token, TemplateToken and SigningKey default to environment variables.
	Token, TemplateToken, SigningKey             Secret
	Terraform, TerraformVersion, OpenTofuVersion string
	MaxParallel                                  int
	LockTimeout                                  time.Duration
	DriverEnv                                    []string
	BuildImages, SkipRefresh                     bool
}

// Fields binds the settings.
func (s *Settings) Fields() Fields {
	return Fields{
		"working-directory": &s.Directory, "git-author-name": &s.Author.Name, "git-author-email": &s.Author.Email,
		"github-token": (*string)(&s.Token), "template-token": (*string)(&s.TemplateToken),
		"signing-key": (*string)(&s.SigningKey), "terraform": &s.Terraform, "terraform-version": &s.TerraformVersion,
		"opentofu-version": &s.OpenTofuVersion, "max-parallel": &s.MaxParallel, "lock-timeout": &s.LockTimeout,
		"driver-env": &s.DriverEnv, "build-images": &s.BuildImages, "refresh": Not{&s.SkipRefresh},
	}
}

// Review holds the options that record plans and set conditions for applying them.
type Review struct {
	Mode, Check, Out string
	Files, Approvals []string
	ForbidDestroy    bool
}

// Fields binds the review options.
func (r *Review) Fields() Fields {
	return Fields{
		"reviewed-plan": &r.Mode, "plan-check": &r.Check, "plan-out": &r.Out, "reviewed": &r.Files, "approve": &r.Approvals,
		"fail-on-destroy": &r.ForbidDestroy,
	}
}

// Policy validates the options and reads the reviewed plans. Relative files start at dir.
func (r *Review) Policy(dir, environmentName string) (planreview.Policy, *Error) {
	policy := planreview.Policy{Mode: planreview.ModeOf(r.Mode), ForbidDestroy: r.ForbidDestroy, Approvals: r.Approvals}
	if r.Check != "" {
		policy.Checks = []environment.PlanCheck{{Command: r.Check}}
	}
	if usesFiles := len(r.Files) > 0 || r.Out != ""; usesFiles && policy.Mode == planreview.Off {
		policy.Mode = planreview.Require
	}
	err := policy.CheckApprovals()
	if err != nil {
		return policy, unusable("approve", err)
	}
	policy.Files, err = planreview.ReadFiles(dir, r.Files, environmentName)
	return policy, unusable("reviewed", err)
}

// A Secret is a string that does not show when it is printed or encoded.
type Secret string

// String hides the secret.
func (Secret) String() string { return "***" }

// GoString hides the secret.
func (Secret) GoString() string { return "***" }

// MarshalText hides the secret.
func (Secret) MarshalText() ([]byte, error) { return []byte("***"), nil }

// Reveal returns the secret itself.
func (s Secret) Reveal() string { return string(s) }
