import type { Mutex } from '../../../../util/mutex.ts'
import { Done } from '../../../admin/models.ts'
import { badRequest, HttpError, notFound, withBadRequestErrors } from '../../../http/http-error.ts'
import { type Route, route } from '../../../http/route.ts'
import { JSON_TYPE } from '../../../http/router.ts'
import { flag, type JsonSchema, text } from '../../../http/schema.ts'
import { UPLOAD_LIMITS } from '../../../record-io/read/read-limits.ts'
import type { ContentNames, RestoreResult } from '../../api/broker-content.ts'
import type { UndoState } from '../../contents/replace.ts'
import type { BrokerSnapshot } from '../../image/snapshot.ts'
import type { LoadedSeed } from '../../seed/loaded-seed.ts'
import { namesFiles, parseSeed, type SeedFormat, withFiles } from '../../seed/seed-file.ts'
import { SeedModel } from '../../seed/seed-model.ts'
import { memoryStorage } from '../../seed/seed-storage.ts'
import type { ControlContext } from '../context.ts'
import { RESET_PREVIEW_PATH } from '../endpoint.ts'
import {
  ResetResult,
  RestoredSnapshot,
  Seeded,
  SnapshotModel,
  Snapshots,
  warningsModel,
} from '../models.ts'
import { seedUploadRoutes } from './seed-uploads.ts'

const MEDIA_TYPES: Readonly<Record<string, SeedFormat>> = {
  [JSON_TYPE]: 'json',
  'application/yaml': 'yaml',
  'application/x-yaml': 'yaml',
  'text/yaml': 'yaml',
  'application/jsonl': 'jsonl',
  'application/x-ndjson': 'jsonl',
  'text/csv': 'csv',
  'text/tab-separated-values': 'tsv',
}
const SCHEMAS: Readonly<Record<SeedFormat, JsonSchema>> = {
  json: SeedModel,
  yaml: SeedModel,
  jsonl: text(),
  csv: text(),
  tsv: text(),
}
/** Limits on the number of stored snapshots and on the total size of their records. */
const MAX_SNAPSHOTS = 100
const MAX_SNAPSHOT_BYTES = 256 * 1024 * 1024

const acceptDataLoss = flag(
  "Delete a developer's records even if the disk has no space to save them for an undo.",
)

/** Routes for seeds, resets and snapshots. */
export const contentRoutes = (
  changeLock: Mutex,
  snapshots: SnapshotStore,
): readonly Route<ControlContext>[] => [
  seedRoute(changeLock),
  ...seedUploadRoutes(changeLock),
  ...resetRoutes(changeLock),
  ...snapshotRoutes(snapshots, changeLock),
]

const seedRoute = (changeLock: Mutex): Route<ControlContext> =>
  route({
    method: 'POST',
    path: '/seed',
    operationId: 'seed',
    summary: 'Add a seed to the existing data; later resets restore the result',
    query: { topic: text('The default topic for JSONL and CSV records.') },
    textBody: {
      mediaTypes: Object.fromEntries(
        Object.entries(MEDIA_TYPES).map(([type, format]) => [type, SCHEMAS[format]]),
      ),
      description:
        'A seed: topics and groups in JSON or YAML, or one record per line in JSONL or CSV.',
    },
    responseSchema: Seeded,
    handle: async ({ context: { content }, query: { topic }, body, mediaType }) => {
      const format = MEDIA_TYPES[mediaType]!
      const seed = await withBadRequestErrors(() => seedIn(String(body), format, topic))
      const warnings = await changeLock.run(() => withBadRequestErrors(() => content.seed(seed)))
      return { done: true, ...(warnings.length === 0 ? {} : { warnings }) }
    },
  })

const resetRoutes = (changeLock: Mutex): readonly Route<ControlContext>[] => [
  route({
    method: 'POST',
    path: '/reset',
    operationId: 'reset',
    summary:
      'Restore the seeded state and the virtual clock, stop all faults, heal the network and clear the journal',
    query: {
      keepTopics: flag(
        'Keep topics and running consumers; delete records and groups without members.',
      ),
      restartBrokers: flag('Also start the brokers that are stopped or killed.'),
      acceptDataLoss,
      checkFaults: flag(
        'Fail after the reset if it removed a fault that never fired (default: true in a test scope).',
      ),
    },
    responseSchema: ResetResult,
    handle: async ({ context: { content }, query }) => {
      const { warnings, ...replaced } = await changeLock.run(() => content.reset(query))
      return { ...gone(replaced), ...warningsModel(warnings) }
    },
  }),
  route({
    method: 'POST',
    path: '/reset/undo',
    operationId: 'undoReset',
    summary: 'Undo the last reset, snapshot restore or undo',
    query: { acceptDataLoss },
    responseSchema: ResetResult,
    handle: async ({ context: { content }, query }) =>
      gone(await changeLock.run(() => content.undo(query))),
  }),
]

/** The predicted effect of a reset. */
export interface ResetPreview {
  /** The topics with records that the seed lacks. Empty for the broker of a test, which expects to lose them. */
  readonly topics: readonly string[]
  readonly undo: UndoState
  /** The contents to which it returns. */
  readonly restored: ContentNames
}

export const previewRoutes = (
  changeLock: Mutex,
  snapshots: SnapshotStore,
): readonly Route<ControlContext>[] => [
  route({
    method: 'GET',
    path: RESET_PREVIEW_PATH,
    handle: async ({ context: { content, isForTests } }): Promise<ResetPreview> => {
      const { topicsWithOwnRecords, undo } = await changeLock.run(() => content.preview())
      const restored = await changeLock.run(() => content.baselineNames())
      return { topics: isForTests ? [] : topicsWithOwnRecords, undo, restored }
    },
  }),
  route({
    method: 'GET',
    path: '/snapshots/{id}/preview',
    handle: async ({
      context: { content, isForTests },
      params,
    }): Promise<Pick<ResetPreview, 'topics'>> => {
      const snapshot = snapshots.get(params.id!)
      if (isForTests) return { topics: [] }
      const { topicsWithOwnRecords } = await changeLock.run(() => content.preview(snapshot))
      return { topics: topicsWithOwnRecords }
    },
  }),
]

const gone = (replaced: RestoreResult) => ({ done: true, ...replaced })

const snapshotRoutes = (
  snapshots: SnapshotStore,
  changeLock: Mutex,
): readonly Route<ControlContext>[] => [
  route({
    method: 'GET',
    path: '/snapshots',
    operationId: 'listSnapshots',
    summary: 'List snapshots',
    responseSchema: Snapshots,
    handle: () => ({ snapshots: snapshots.list() }),
  }),
  route({
    method: 'POST',
    path: '/snapshots',
    operationId: 'takeSnapshot',
    summary: 'Take a snapshot, which is stored in memory until the broker exits',
    responseSchema: SnapshotModel,
    handle: async ({ context: { broker } }) => {
      snapshots.requireCapacity()
      return snapshots.keep(await changeLock.run(() => broker.snapshot()))
    },
  }),
  route({
    method: 'POST',
    path: '/snapshots/{id}/restore',
    operationId: 'restoreSnapshot',
    summary: 'Restore a snapshot',
    query: { acceptDataLoss },
    responseSchema: RestoredSnapshot,
    handle: async ({ context: { content }, params, query }) => {
      const snapshot = snapshots.get(params.id!)
      const { undo, topicsWithOwnRecords } = await changeLock.run(() =>
        content.restore(snapshot, query),
      )
      return { ...snapshotModel(params.id!, snapshot), undo, topicsWithOwnRecords }
    },
  }),
  route({
    method: 'DELETE',
    path: '/snapshots/{id}',
    operationId: 'forgetSnapshot',
    summary: 'Delete a snapshot',
    responseSchema: Done,
    handle: ({ params }) => {
      snapshots.forget(params.id!)
      return { done: true }
    },
  }),
]

/** Stores snapshots by id. */
export class SnapshotStore {
  readonly #snapshots = new Map<string, BrokerSnapshot>()
  #lastId = 0

  /** @throws HttpError 409 */
  requireCapacity(): void {
    let bytes = 0
    for (const snapshot of this.#snapshots.values()) bytes += snapshot.bytes
    if (this.#snapshots.size < MAX_SNAPSHOTS && bytes < MAX_SNAPSHOT_BYTES) return
    const message = `Snapshot limit reached (${this.#snapshots.size} snapshots, ${bytes} bytes): delete one first`
    throw new HttpError(409, 'TOO_MANY_SNAPSHOTS', message)
  }

  keep(snapshot: BrokerSnapshot) {
    const id = String(++this.#lastId)
    this.#snapshots.set(id, snapshot)
    return snapshotModel(id, snapshot)
  }

  list() {
    return [...this.#snapshots].map(([id, snapshot]) => snapshotModel(id, snapshot))
  }

  /** @throws HttpError 404 */
  get(id: string): BrokerSnapshot {
    const snapshot = this.#snapshots.get(id)
    if (snapshot === undefined) throw notFound(`Snapshot ${id} does not exist`)
    return snapshot
  }

  /** @throws HttpError 404 */
  forget(id: string): void {
    this.get(id)
    this.#snapshots.delete(id)
  }
}

const snapshotModel = (id: string, { topics, groups, shareGroups, bytes }: BrokerSnapshot) => ({
  id,
  topics: topics.length,
  groups: groups.length + shareGroups.length,
  bytes,
})

/** Parses seed content. The text is never interpreted as a path. */
async function seedIn(content: string, format: SeedFormat, topic = ''): Promise<LoadedSeed> {
  const seed = await parseSeed(content, format, 'the seed', topic, UPLOAD_LIMITS)
  if (Object.hasOwn(seed.topics ?? {}, '')) {
    throw badRequest('Some records have no topic: specify a default with ?topic=NAME')
  }
  if (!namesFiles(seed)) return withFiles(seed, '', memoryStorage(new Map()))
  throw new HttpError(
    400,
    'SEED_NAMES_FILES',
    'The seed names files, but the control API reads no files. Load it with samsa seed, which uploads them',
  )
}
