// The jobs that workers run. Without workers, this module is loaded on first use.
export { dataJob } from './decoding/data-job.ts'
export { valueJob } from './decoding/value-job.ts'
export { formatJob } from './format-job.ts'
export { payloadJob, recordNameJob } from './validation/jobs.ts'
