// The jobs that workers run. Without workers, this module is loaded on first use.
export { dataJob } from './decoding/data-job.js'
export { valueJob } from './decoding/value-job.js'
export { formatJob } from './format-job.js'
export { payloadJob, recordNameJob } from './validation/jobs.js'
