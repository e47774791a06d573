// Replaces a broker's contents as one step. The previous contents are saved first, so that a failure can return to them.

import { listed } from '../../../util/format.ts'
import type { Image } from '../image/image.ts'
import { DamagedImageError } from '../image/image-file.ts'
import { capture, unlessOffline } from './capture.ts'
import { type InstallMode, type InstallTarget, install } from './install.ts'
import { RestoreError } from './restore-error.ts'
import type { UndoStore } from './undo.ts'

/**
 * - `kept`: the previous contents are the undo.
 * - `unneeded`: the seeds have them, so the undo is unchanged.
 * - `earlier`: they were not saved, because they have no own records and the undo has some.
 * - `impossible`: the disk had no space, or a partition in memory was offline.
 */
export type UndoState = 'kept' | 'unneeded' | 'earlier' | 'impossible'

/** The effect of a replacement on the previous contents. */
export interface Removal {
  readonly undo: UndoState
  /** The topics that had records which neither the new contents nor the seeds have. */
  readonly topicsWithOwnRecords: readonly string[]
}

export interface Replacement {
  /** The verb for errors. */
  readonly operation: 'reset' | 'restore' | 'undo' | 'seed'
  readonly image: Image
  readonly mode: InstallMode
  /** Undefined if the previous contents are not saved. */
  readonly undo: UndoStore | undefined
  /** Whether to remove own records that cannot be saved. */
  readonly acceptsDataLoss: boolean
  /** Whether an undo with own records outlasts a replacement that removes none. */
  readonly protectsUndo: boolean
  /** Tests whether these contents are known to be those of the image or of the seeds. */
  isReproducible(current: Image): boolean
  /** Names the topics with records that neither the image nor the seeds have. */
  findOwnRecords(contents: Image): Promise<readonly string[]>
  beforeChange(): void
}

/** @throws RestoreError, unless the broker fails during the change */
export async function replace(target: InstallTarget, replacement: Replacement): Promise<Removal> {
  const { operation, image, mode, undo } = replacement
  let removal = undefined as Removal | undefined
  try {
    await install(target, image, mode, async (bytes) => {
      removal = await saveCurrent(target, replacement, bytes)
      replacement.beforeChange()
    })
  } catch (error) {
    if (removal === undefined) throw unchangedError(operation, error)
    if (await rollBack(target, undo)) throw unchangedError(operation, error)
    throw error
  }
  const keepsUndo = removal!.undo === 'unneeded' || removal!.undo === 'earlier'
  if (keepsUndo) undo?.unstage()
  // If nothing was saved, the older undo must not be mistaken for the previous contents.
  if (!keepsUndo || operation === 'undo') undo?.settle()
  return removal!
}

export function unchangedError(operation: Replacement['operation'], cause: unknown): RestoreError {
  if (cause instanceof RestoreError) return cause
  const message = `Cannot ${operation}: ${(cause as Error).message.replace(/\.$/, '')}. The data is unchanged`
  return new RestoreError('CANNOT_RESTORE', message, { cause })
}

interface RemovalPlan {
  /** The result if the disk has enough space. */
  readonly removal: Removal
  /** The contents to save. */
  readonly current?: Image
}

/** Decides whether the current contents become the undo. Changes nothing. */
export async function planRemoval(
  { running, topics, hold }: InstallTarget,
  replacement: Replacement,
): Promise<RemovalPlan> {
  const { undo, acceptsDataLoss, protectsUndo, findOwnRecords } = replacement
  if (undo === undefined) return { removal: { undo: 'unneeded', topicsWithOwnRecords: [] } }
  // A test can reset a cluster that it has broken. Stored data is not deleted without its copy.
  const mayOmit = running.services.disk.isMemoryStore && acceptsDataLoss
  const current = await capture(running, topics(), hold).catch(mayOmit ? unlessOffline : undefined)
  if (current === undefined) return { removal: { undo: 'impossible', topicsWithOwnRecords: [] } }
  if (replacement.isReproducible(current))
    return { current, removal: { undo: 'unneeded', topicsWithOwnRecords: [] } }
  const own = await findOwnRecords(current)
  const keepsUndo = protectsUndo && own.length === 0 && (await undoHasOwnRecords(replacement))
  return { current, removal: { undo: keepsUndo ? 'earlier' : 'kept', topicsWithOwnRecords: own } }
}

/** Stages the current contents for a rollback, and for the undo. */
async function saveCurrent(
  target: InstallTarget,
  replacement: Replacement,
  reservedBytes: number,
): Promise<Removal> {
  const { operation, undo, acceptsDataLoss } = replacement
  const { current, removal } = await planRemoval(target, replacement)
  const isStaged = current !== undefined && (await undo!.stage(current, reservedBytes))
  if (isStaged || removal.undo !== 'kept') return removal
  const own = removal.topicsWithOwnRecords
  if (own.length > 0 && !acceptsDataLoss) {
    throw new RestoreError(
      'TOO_MUCH_TO_KEEP',
      `Cannot ${operation}: the disk has too little space to save the records of ${listed(own)} for an undo. The data is unchanged. Free some space, or delete those topics. To continue without an undo, pass --accept-data-loss, or acceptDataLoss=true to the control API`,
    )
  }
  return { ...removal, undo: 'impossible' }
}

/** Such an undo is worth more than the topics, offsets and schemas that running clients create after a reset. */
async function undoHasOwnRecords({ undo, findOwnRecords }: Replacement): Promise<boolean> {
  const saved = await undo?.saved().catch(() => undefined)
  return saved !== undefined && (await findOwnRecords(saved)).length > 0
}

/** @returns whether the previous contents are back */
async function rollBack(target: InstallTarget, undo: UndoStore | undefined): Promise<boolean> {
  if (undo === undefined) return false
  try {
    if (target.isUsable()) return await restorePending(target, undo)
  } catch (error) {
    target.running.services.logger.error({ err: error }, 'Failed to roll back. Undo the reset')
  }
  // The next start of a stopped or failed broker finds a pending file.
  if (target.isUsable() || target.running.services.disk.isMemoryStore) undo.settle()
  return false
}

export async function restorePending(target: InstallTarget, undo: UndoStore): Promise<boolean> {
  const pending = await undo.pending()
  if (pending === undefined) return false
  await install(target, pending, 'replace')
  undo.unstage()
  return true
}

/** Returns to the contents before a replacement that an earlier run did not finish. @throws TypeError or KafkaError */
export async function rollBackInterrupted(target: InstallTarget, undo: UndoStore): Promise<void> {
  try {
    if (!(await restorePending(target, undo))) return
  } catch (cause) {
    if (!(cause instanceof DamagedImageError)) throw cause
    throw new TypeError(
      `Cannot roll back an interrupted reset, restore or undo: ${cause.message}. To start with the data as it is, which can be incomplete, delete that file`,
      { cause },
    )
  }
  target.running.services.logger.warn(
    { startup: true },
    'A reset, restore or undo was interrupted. The data is as it was before that command',
  )
}
