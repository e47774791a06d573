import { serveJobs } from '../../env/threads/executor-thread.ts'
import { bodyJob } from './http/body-job.ts'
import { dataJob, formatJob, payloadJob, recordNameJob, valueJob } from './thread-jobs.ts'

// The entry point of the registry's worker. It is bundled as a separate script that only the registry
// loads.
serveJobs([formatJob, dataJob, valueJob, bodyJob, payloadJob, recordNameJob])
