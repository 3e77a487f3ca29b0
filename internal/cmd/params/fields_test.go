package params_test

import (
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
)

// The entry points would ignore a field with an unknown name or an unsupported type.
func TestFieldsCanBeBound(t *testing.T) {
	t.Parallel()
	for _, fields := range []params.Fields{
		of(params.ConvergeFields), of(params.PlanFields), of(params.PromoteFields), of(params.ReconcileFields),
		of(params.RollbackFields), of(params.HoldFields), of(params.DeleteFields), of(params.VerifyFields), of(params.RecoverFields),
		of(params.StatusFields), of(params.GetFields), of((*params.Settings).Fields), of((*params.Review).Fields),
	} {
		for name, field := range fields {
			if params.Named(name).Name == "" {
				t.Errorf("%s is not an option", name)
			}
			switch field.(type) {
			case *string, *bool, *int, *time.Duration, *[]string, params.Not:
			default:
				t.Errorf("%s has the unsupported type %T", name, field)
			}
		}
	}
}

func of[R any](fields func(*R) params.Fields) params.Fields { return fields(new(R)) }
