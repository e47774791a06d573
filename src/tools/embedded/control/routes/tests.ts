import type { Mutex } from '../../../../util/mutex.ts'
import { notFound } from '../../../http/http-error.ts'
import { type Route, route } from '../../../http/route.ts'
import { flag, integer, list, object, oneOf, text } from '../../../http/schema.ts'
import { RESET_MODES } from '../../api/test-scopes.ts'
import type { ControlContext } from '../context.ts'
import { DoneWithWarnings, warningFields, warningsModel } from '../models.ts'

const Report = object({
  text: text('The sections, formatted for a terminal.'),
  sections: list(object({ id: text(), title: text(), lines: list(text()) })),
})

/** Routes for test frameworks. */
export const testRoutes = (changeLock: Mutex): readonly Route<ControlContext>[] => [
  route({
    method: 'POST',
    path: '/tests',
    operationId: 'beginTest',
    summary: 'Reset the broker and start a test',
    body: object(
      {},
      {
        reset: oneOf(RESET_MODES, 'The reset before the test (default: all).'),
        name: text('Tests with different names count as concurrent, unless one is OUTER/INNER.'),
        failOnWarnings: flag('Overrides --fail-on-warnings for this test.'),
      },
    ),
    responseSchema: object({ id: integer() }, warningFields),
    handle: async ({ context: { tests }, body }) => {
      const { id, warnings } = await changeLock.run(() => tests.begin(body))
      return { id, ...warningsModel(warnings) }
    },
  }),
  route({
    method: 'DELETE',
    path: '/tests/{id}',
    operationId: 'endTest',
    summary: 'End a test, and revert its seeds, faults and changes to the clock',
    responseSchema: DoneWithWarnings,
    handle: async ({ context: { tests }, params }) => {
      const warnings = await changeLock.run(() => tests.end(Number(params.id)))
      if (warnings !== undefined) return { done: true, ...warningsModel(warnings) }
      throw notFound(`Test ${params.id} does not exist or has already ended`)
    },
  }),
  route({
    method: 'POST',
    path: '/check',
    operationId: 'checkTests',
    summary: "Run the checks of a test's end without a scope, such as for faults that never fired",
    responseSchema: DoneWithWarnings,
    handle: async ({ context }) => ({
      done: true,
      ...warningsModel(await changeLock.run(context.checkTests)),
    }),
  }),
  route({
    method: 'GET',
    path: '/report',
    operationId: 'getReport',
    summary: 'Explain a failed test, from its start or the last reset',
    responseSchema: Report,
    handle: ({ context }) => context.report(),
  }),
]
