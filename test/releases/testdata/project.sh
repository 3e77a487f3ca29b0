# The start of every scenario: dev and prod, which have both deployed two versions. It runs only while recording.
#
# The Stacks orders and billing have one template, whose app reads the server of its db. Both apps and the direct Unit worker read
# the zone of net. The worker of prod takes its image from the promotion. $PROJECT selects how prod changes:
#
#   head          changesBy: promotion, and a template with fromParameter
#   proven        promote: proven with reviewedPlan: require, and a template with interpolation
#   independent   as proven, with services: independent in both environments; net and worker are one service
#
# The first version has the mark "one" and the second "two". At the end both environments run:
#
#   net v1
#   worker v2 image=i2 zone=v1
#   STACK/db v2 server=2
#   STACK/app v2 server=2 zone=v1 size=1 text=t1

document() { # FILE API KIND NAME SPEC
	mkdir -p "$(dirname "$1")"
	printf 'apiVersion: %s\nkind: %s\nmetadata: {name: %s}\nspec: %s\n' "$2" "$3" "$4" "$5" >"$1"
}
spec() { # PATH ARGUMENTS FIELDS
	echo "{source: {path: $1}, commands: {apply: deploy$2, destroy: deploy --destroy}, $3}"
}
zone='ZONE: {fromReceipt: {unit: net, pointer: /outputs/version}}'

services=
[ "$PROJECT" != independent ] || services='services: independent'
if [ "$PROJECT" != head ]; then
	policy='promote: proven, reviewedPlan: require'
	parameters='interpolate: true, parameters: [{name: name, type: string, default: "${{ stack }}"}, {name: size, type: integer, default: 1}]'
	db='"services/${{ parameters.name }}-db"' app='"services/${{ parameters.name }}-app"' size='"${{ parameters.size }}"'
	values() { echo '{size: 1}'; }
else
	policy='changesBy: promotion'
	parameters='parameters: [{name: db, type: string}, {name: app, type: string}, {name: size, type: integer}]'
	db='{fromParameter: {name: db}}' app='{fromParameter: {name: app}}' size='{fromParameter: {name: size}}'
	values() { echo "{db: services/$1-db, app: services/$1-app, size: 1}"; }
fi

document gitopsctr.yaml gitopsctr.io/v1 Project lab '{effectLease: null}'
document $environments/dev/environment.yaml gitopsctr.io/v1 Environment dev "{changeGate: none, policy: {$services}}"
document $environments/prod/environment.yaml gitopsctr.io/v1 Environment prod \
	"{changeGate: none, promotion: {allowedSources: [dev]}, policy: {$policy${services:+, $services}}}"
kind='apiVersion: unit.gitopsctr.io/v1, kind: Command'
document $template gitopsctr.io/v1 StackTemplate service "{$parameters, unitTemplates: {
  db: {$kind, spec: $(spec "$db" '' 'observeOutputs: [server]')},
  app: {$kind, spec: $(spec "$app" ' server=$SERVER zone=$ZONE size=$SIZE text=t1' \
	"inputs: {SERVER: {fromReceipt: {unit: db, pointer: /outputs/server}}, $zone, SIZE: $size}")}}}"
for environment in dev prod; do
	image=i1
	[ $environment = dev ] || image='{fromPromotion: {}}'
	document $environments/$environment/units/net.yaml unit.gitopsctr.io/v1 Command net \
		"$(spec services/net '' 'observeOutputs: [version]')"
	document $environments/$environment/units/worker.yaml unit.gitopsctr.io/v1 Command worker \
		"$(spec services/worker ' image=$IMAGE zone=$ZONE' "inputs: {IMAGE: $image, $zone}")"
	for stack in orders billing; do
		document $environments/$environment/stacks/$stack.yaml gitopsctr.io/v1 Stack $stack \
			"{template: service, parameters: $(values $stack)}"
	done
done

version v1 net worker orders-db orders-app billing-db billing-app
push
converge dev
release
mark one

version v2 worker orders-db orders-app billing-db billing-app
edit $environments/dev/units/worker.yaml i1 i2
push
converge dev
release
mark two
