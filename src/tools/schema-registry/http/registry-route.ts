import { notFound } from '../../http/http-error.ts'
import type { Route } from '../../http/route.ts'
import { flag, text } from '../../http/schema.ts'
import type { SchemaRegistry } from '../registry.ts'

export interface RegistryContext {
  readonly registry: SchemaRegistry
  readonly clusterId: () => string
}

export type RegistryRoute = Route<RegistryContext>

/** Marks a route that responds with the bare schema text. */
export const SCHEMA_TEXT = { mediaType: 'text' } as const

/** Selects soft-deleted versions, which are excluded by default. */
export const withDeleted = { deleted: flag() }
export const withDeletedOnly = { deleted: flag(), deletedOnly: flag() }
/** Selects the output format of a schema. */
export const formatParameter = { format: text() }

const MAX_ID = 2 ** 31 - 1

/**
 * Parses a schema id in a path.
 *
 * @throws HttpError 404 if it is invalid, as for any unknown path
 */
export function parseId(name: string): number {
  const id = Number(name)
  if (/^-?\d+$/.test(name) && Math.abs(id) <= MAX_ID) return id
  throw notFound(`the schema id must be an integer, not ${name}`)
}
