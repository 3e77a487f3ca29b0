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

// bind declares the flags of an operation on its command and validates them before the command runs. fields maps option names to
// the request's fields. The shared settings and review options are added, and options that the operation lacks are dropped.
func (o *globalOptions) bind(c *cobra.Command, op params.Operation, fields params.Fields) {
	fields = fields.With(o.settings.Fields()).With(o.review.Fields())
	if fields["stacks"] != nil {
		fields["service"] = &o.services
	}
	var failOn []string
	fields["fail-on"] = &failOn
	maps.DeleteFunc(fields, func(name string, _ any) bool { return !params.Named(name).FlagOf(op) })
	addFlags(c, fields)
	if runsDrivers := fields["terraform"] != nil; runsDrivers {
		// These defaults are set after the flags are declared, so that the help does not show their values.
		o.settings.Terraform = o.io.Getenv("GITOPSCTR_TERRAFORM")
		o.settings.DriverEnv = strings.Fields(strings.ReplaceAll(o.io.Getenv("GITOPSCTR_DRIVER_ENV"), ",", " "))
	}
	c.PreRunE = func(c *cobra.Command, _ []string) error {
		if op.NeedsEnvironment() {
			requireEnvironment(c)
		}
		splitNameLists(fields)
		return o.refuse(c, cmp.Or(checkFlags(c, op), o.setFailOn(c, op, failOn)))
	}
}

// splitNameLists splits the values of repeatable name flags at commas, so that "--unit a,b" equals "--unit a --unit b".
func splitNameLists(fields params.Fields) {
	for name, field := range fields {
		if list, ok := field.(*[]string); ok && len(*list) > 0 && params.Named(name).List == params.Names {
			*list = strings.Split(strings.Join(*list, ","), ",")
		}
	}
}

// checkFlags returns the first rule of the operation that the given flags break, or nil.
func checkFlags(c *cobra.Command, op params.Operation) *params.Error {
	return params.CheckFlags(op, func(option string) string {
		flag := c.Flags().Lookup(params.Named(option).FlagName())
		if flag == nil || !flag.Changed || flag.Value.String() == emptyList {
			return ""
		}
		return flag.Value.String()
	})
}

// refuse returns the usage error for an invalid flag, or nil if there is none.
func (o *globalOptions) refuse(c *cobra.Command, invalid *params.Error) error {
	if invalid == nil {
		return nil
	}
	err := optionError(c, invalid)
	if invalid.Kind == params.Invalid { // an invalid value is also reported in JSON or YAML output
		return errors.Join(err, o.printRun(c, report.Run{}, err))
	}
	return err
}

// emptyList is how pflag prints a repeatable flag without values.
const emptyList = "[]"

// addFlags declares a flag for each field, unless the command has declared it already.
func addFlags(c *cobra.Command, fields params.Fields) {
	flags := c.Flags()
	for name, field := range fields {
		option := params.Named(name)
		name = option.FlagName()
		if flags.Lookup(name) != nil {
			continue
		}
		switch field := field.(type) {
		case *string:
			flags.StringVarP(field, name, option.Short, option.Default, option.Help)
			if option.InPolicy {
				*field = "" // the help shows the default, but the Environment's policy decides
			}
		case *bool:
			flags.BoolVarP(field, name, option.Short, false, option.Help)
		case params.Not:
			flags.VarPF(negated(field), name, option.Short, option.Help).NoOptDefVal = "true"
		case *int:
			flags.IntVarP(field, name, option.Short, 0, option.Help)
		case *time.Duration:
			value, _ := time.ParseDuration(option.Default) // a test compares the defaults
			flags.DurationVarP(field, name, option.Short, value, option.Help)
		case *[]string:
			if option.List == params.Words {
				flags.StringSliceVarP(field, name, option.Short, nil, option.Help+" (repeatable)")
			} else {
				flags.StringArrayVarP(field, name, option.Short, nil, option.Help+" (repeatable)")
			}
		}
		flags.Lookup(name).Annotations = map[string][]string{flagGroup: {option.Group}}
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

// targetFlags declares --environment, --desired-ref and --observed-ref. It is for commands that need no --candidate-ref.
func targetFlags(c *cobra.Command, t *environment.Target) {
	fields := params.TargetFields(t)
	delete(fields, "candidate-ref")
	addFlags(c, fields)
}

// acceptAliases registers alternative flag names. All commands accept --dry for --dry-run. Operations accept the names of their
// Action inputs, such as --files for --file. In promote, --environment means --to-environment.
func acceptAliases(root *cobra.Command) {
	for _, c := range root.Commands() {
		isOperation := slices.Contains(params.Operations, params.Operation(c.Name()))
		c.SetGlobalNormalizationFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
			if c.Name() == string(params.Promote) && name == "environment" {
				return "to-environment"
			}
			if i := slices.IndexFunc(params.Options, func(o params.Option) bool { return o.LongFlag == name }); i >= 0 {
				name = params.Options[i].Name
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

// flagIsSet reports whether the command has the named boolean flag and its value is true.
func flagIsSet(c *cobra.Command, name string) bool {
	value, _ := c.Flags().GetBool(name)
	return value
}

// require returns a usage error unless every named flag has a value.
func require(c *cobra.Command, names ...string) error {
	for _, name := range names {
		if value := c.Flags().Lookup(name).Value.String(); value == "" || value == emptyList {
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

// mayBeEmpty lists the flags for which an empty value is the same as omitting the flag.
var mayBeEmpty = []string{"repository", "terraform", "terraform-version", "opentofu-version", "report", "markdown"}

// refuseEmptyFlags returns a usage error for the first flag with an empty value, which usually comes from an unset shell variable.
// Ignoring it could widen the operation: an empty --unit would select all Units.
func refuseEmptyFlags(c *cobra.Command) error {
	var empty []string
	c.Flags().Visit(func(flag *pflag.Flag) {
		if hasEmptyValue(flag) && !slices.Contains(mayBeEmpty, flag.Name) {
			empty = append(empty, flag.Name)
		}
	})
	if len(empty) == 0 {
		return nil
	}
	return &operation.UsageError{Message: fmt.Sprintf("--%s has an empty value; set a value or omit the flag", empty[0])}
}

func hasEmptyValue(flag *pflag.Flag) bool {
	if list, ok := flag.Value.(pflag.SliceValue); ok {
		return slices.Contains(list.GetSlice(), "")
	}
	return flag.Value.Type() == "string" && flag.Value.String() == ""
}
