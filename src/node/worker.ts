import { digestBatches } from '../broker/duplicate-comparison.js'
import { convertLargeBatches } from '../broker/fetch/down-conversion.js'
import { matchTopics } from '../coordinator/group/modern/regular-expressions.js'
import { serveJobs } from '../env/threads/executor-thread.js'
import { cleanBatches } from '../storage/cleaner/batch-cleaner.js'
import { noteKeys } from '../storage/cleaner/key-notes.js'
import { findRecord } from '../storage/segment/record-search.js'
import { prepareRecords } from '../storage/validation/batch-preparation.js'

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
