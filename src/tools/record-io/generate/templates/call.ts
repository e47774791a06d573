import type { Json } from '../../../../util/json.ts'
import type { Shape } from '../values/shape.ts'

/** Maximum count or length in the arguments of a placeholder. */
export const MAX_COUNT = 1000

/** A placeholder of a template. */
export interface Call {
  readonly name: string
  readonly args: readonly Json[]
  /** Reads an argument that is a template itself. */
  template(json: Json): Shape
  /** Creates an error that names the field and the placeholder. */
  error(problem: string): TypeError
}

/** An unknown method or invalid arguments, found while a template is read. */
export class CallError extends Error {}
