import { digestBatches } from '../broker/duplicate-comparison.ts'
import { convertLargeBatches } from '../broker/fetch/down-conversion.ts'
import { matchTopics } from '../coordinator/group/modern/regular-expressions.ts'
import { serveJobs } from '../env/threads/executor-thread.ts'
import { cleanBatches } from '../storage/cleaner/batch-cleaner.ts'
import { noteKeys } from '../storage/cleaner/key-notes.ts'
import { findRecord } from '../storage/segment/record-search.ts'
import { prepareRecords } from '../storage/validation/batch-preparation.ts'

// The entry point of the executor's worker threads. The build embeds it in the package as a string.
serveJobs([
  prepareRecords,
  findRecord,
  noteKeys,
  cleanBatches,
  convertLargeBatches,
  matchTopics,
  digestBatches,
])
