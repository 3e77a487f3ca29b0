# Uses the template that dev has deployed, not the one on this branch.
apiVersion: gitopsctr.io/v1
kind: StackTemplate
metadata:
  name: service
spec:
  source: {fromPromotion: {stack: shop}}
