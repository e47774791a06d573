import { withBadRequestErrors } from '../../../http/http-error.ts'
import { type Route, route } from '../../../http/route.ts'
import { anything, flag, list, nullable, object, oneOf, text } from '../../../http/schema.ts'
import type { ControlContext } from '../context.ts'

const NeededResource = object({
  principal: text(),
  operations: list(text()),
  resourceType: text(),
  resourceName: text(),
  patternType: oneOf(['LITERAL', 'PREFIXED']),
  example: nullable(
    text('For a prefix, one of the names that the run used, or the pattern of a subscription.'),
  ),
  clientIds: list(text(), 'The clients without a login that used it.'),
  isForRegistry: flag("Whether only samsa's schema registry requires it."),
})

export const aclRoutes = (): readonly Route<ControlContext>[] => [
  route({
    method: 'GET',
    path: '/acls/needed',
    operationId: 'getNeededAcls',
    summary: 'List the fewest ACLs that allow what clients have done since the start',
    query: {
      user: text('Selects one user.'),
      client: text('Selects the clients without a login whose id starts with this text.'),
      as: text('Grants the ACLs of all selected clients to this user.'),
    },
    responseSchema: object({
      acls: list(anything(), 'A value for `acls` in a project file.'),
      resources: list(NeededResource),
      notes: list(text()),
      isComplete: flag('False if clients have used more resources than the broker records.'),
    }),
    handle: ({ context, query }) => withBadRequestErrors(() => context.broker.acls.needed(query)),
  }),
]
