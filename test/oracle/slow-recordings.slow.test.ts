import { t } from '#tap'
import { scripts } from './scripts/index.ts'
import { isSlow, testAgainstRecording } from './support/recording-tests.ts'

for (const script of scripts.filter(isSlow)) testAgainstRecording(t, script)
