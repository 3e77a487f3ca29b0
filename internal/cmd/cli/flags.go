package cli

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// bind gives the command of an operation its flags, and validates them before it runs.
func (o *globalOptions) bind(c *cobra.Command, op params.Operation, fields params.Fields) {
	fields = fields.With(o.settings.Fields()).With(o.review.Fields())
	maps.DeleteFunc(fields, func(name string, _ any) bool { return !params.Named(name).FlagOf(op) })
	addFlags(c, fields)
	if fields["terraform"] != nil { // the help names these variables instead of showing their values
		o.settings.Terraform = o.io.Getenv("GITOPSCTR_TERRAFORM")
		o.settings.DriverEnv = strings.Fields(strings.ReplaceAll(o.io.Getenv("GITOPSCTR_DRIVER_ENV"), ",", " "))
	}
	c.PreRunE = func(c *cobra.Command, _ []string) error {
		if op.NeedsEnvironment() {
			annotate(c, needsEnvironment, "yes")
		}
		for name, field := range fields {
			if list, ok := field.(*[]string); ok && len(*list) > 0 && params.Named(name).List == params.Names {
				*list = strings.Split(strings.Join(*list, ","), ",")
			}
		}
		invalid := params.CheckFlags(op, func(name string) string {
			if f := c.Flags().Lookup(params.Named(name).FlagName()); f != nil && f.Changed && f.Value.String() != "[]" {
				return f.Value.String()
			}
			return ""
		})
		if invalid == nil {
			return nil
		}
		err := optionError(c, invalid)
		if invalid.Kind == params.Invalid { // with --output, a wrong value also gets a report
			return errors.Join(err, o.printRun(c, report.Run{}, err))
		}
		return err
	}
}

// addFlags declares a flag for each field, unless the command has declared it already.
func addFlags(c *cobra.Command, fields params.Fields) {
	f := c.Flags()
	for name, field := range fields {
		o := params.Named(name)
		if name = o.FlagName(); f.Lookup(name) != nil {
			continue
		}
		switch field := field.(type) {
		case *string:
			f.StringVarP(field, name, o.Short, o.Default, o.Help)
			if o.InPolicy {
				*field = ""
			}
		case *bool:
			f.BoolVarP(field, name, o.Short, false, o.Help)
		case params.Not:
			f.VarPF(negated(field), name, o.Short, o.Help).NoOptDefVal = "true"
		case *int:
			f.IntVarP(field, name, o.Short, 0, o.Help)
		case *time.Duration:
			value, _ := time.ParseDuration(o.Default) // a test compares the defaults
			f.DurationVarP(field, name, o.Short, value, o.Help)
		case *[]string:
			if o.List == params.Words {
				f.StringSliceVarP(field, name, o.Short, nil, o.Help+" (repeatable)")
			} else {
				f.StringArrayVarP(field, name, o.Short, nil, o.Help+" (repeatable)")
			}
		}
		f.Lookup(name).Annotations = map[string][]string{flagGroup: {o.Group}}
	}
}

// negated is a boolean flag that stores the opposite of its value.
type negated params.Not

func (negated) Type() string     { return "bool" }
func (n negated) String() string { return strconv.FormatBool(!*n.Field) }

func (n negated) Set(text string) error {
	value, err := strconv.ParseBool(text)
	*n.Field = !value
	return err
}

// targetFlags adds the environment and its branches to a command that proposes no candidate.
func targetFlags(c *cobra.Command, t *environment.Target) {
	fields := params.TargetFields(t)
	delete(fields, "candidate-ref")
	addFlags(c, fields)
}

// acceptAliases makes all commands accept --dry, operations the names of their Action inputs, and promote --environment.
func acceptAliases(root *cobra.Command) {
	for _, c := range root.Commands() {
		isOperation := slices.Contains(params.Operations, params.Operation(c.Name()))
		c.SetGlobalNormalizationFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
			if c.Name() == string(params.Promote) && name == "environment" {
				return "to-environment"
			}
			if isOperation || name == "dry" {
				name = cmp.Or(params.Named(name).Flag, name)
			}
			return pflag.NormalizedName(name)
		})
	}
}

// flagValue returns the value of a flag, or "" if the command lacks it or a repeatable flag was not given exactly once.
func flagValue(c *cobra.Command, name string) string {
	if list, _ := c.Flags().GetStringArray(name); len(list) == 1 {
		return list[0]
	}
	value, _ := c.Flags().GetString(name)
	return value
}

// flagIsSet reports whether the command has a boolean flag, and that is true.
func flagIsSet(c *cobra.Command, name string) bool {
	value, _ := c.Flags().GetBool(name)
	return value
}

// require returns a usage error unless every named flag has a value. The environment can still be inferred later.
func require(c *cobra.Command, names ...string) error {
	for _, name := range names {
		if value := c.Flags().Lookup(name).Value.String(); name == "environment" {
			annotate(c, needsEnvironment, "yes")
		} else if value == "" || value == "[]" {
			return missingFlag(c, name)
		}
	}
	return nil
}

func annotate(c *cobra.Command, key, value string) {
	if c.Annotations == nil {
		c.Annotations = map[string]string{}
	}
	c.Annotations[key] = value
}

// mayBeEmpty are the flags for which an empty value means the same as none.
var mayBeEmpty = []string{"repository", "terraform", "terraform-version", "opentofu-version", "report", "markdown"}

// refuseEmptyFlags refuses empty values, as from an unset shell variable. Ignoring such a flag would widen the operation.
func refuseEmptyFlags(c *cobra.Command, _ []string) (err error) {
	c.Flags().Visit(func(f *pflag.Flag) {
		empty := false
		switch value := f.Value.(type) {
		case pflag.SliceValue:
			empty = slices.Contains(value.GetSlice(), "")
		default:
			empty = f.Value.Type() == "string" && f.Value.String() == ""
		}
		if err == nil && empty && !slices.Contains(mayBeEmpty, f.Name) {
			err = &operation.UsageError{Message: fmt.Sprintf("--%s has an empty value; set a value or omit the flag", f.Name)}
		}
	})
	return err
}
