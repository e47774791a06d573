import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Quota;
import org.apache.kafka.common.metrics.QuotaViolationException;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.metrics.stats.Rate;
import org.apache.kafka.common.metrics.stats.TokenBucket;
import org.apache.kafka.server.quota.ControllerMutationQuotaManager;
import org.apache.kafka.server.quota.QuotaUtils;

/**
 * Prints Apache Kafka's throttle times, one quota per line. Each use of the quota is [time in ms,
 * amount, throttle time in ms].
 *
 * <p>java -cp "$KAFKA_HOME/*" test/golden/GoldenQuotas.java 2>/dev/null > test/golden/quotas.jsonl
 */
public class GoldenQuotas {
    /** Most steps are short; some are longer than any window. */
    private static final int[] STEPS_MS = {0, 1, 7, 90, 400, 999, 1000, 1500, 6000, 30000};

    public static void main(String[] args) {
        Random random = new Random(7);
        for (int run = 0; run < 40; run++) {
            boolean isRate = run % 2 == 0;
            int samples = run % 4 < 2 ? 11 : 1 + random.nextInt(5);
            int seconds = run % 8 < 4 ? 1 : 1 + random.nextInt(3);
            double limit = run % 3 == 0 ? 0.5 + random.nextInt(10) : 1000 * (1 + random.nextInt(50));
            MetricConfig config = new MetricConfig().samples(samples)
                .timeWindow(seconds, TimeUnit.SECONDS).quota(new Quota(limit, true));
            Metrics metrics = new Metrics();
            Sensor sensor = metrics.sensor("s");
            sensor.add(metrics.metricName("m", "g", Map.of()), isRate ? new Rate() : new TokenBucket(), config);
            System.out.printf("{\"kind\":\"%s\",\"samples\":%d,\"sampleMs\":%d,\"limit\":%s,\"uses\":[",
                isRate ? "rate" : "bucket", samples, seconds * 1000, limit);
            long atMs = 1_700_000_000_000L;
            for (int use = 0; use < 60; use++) {
                atMs += STEPS_MS[random.nextInt(use % 20 == 19 ? 10 : 8)];
                long amount = Math.round(limit * random.nextInt(40) / 10);
                long pauseMs = 0;
                try {
                    sensor.record(amount, atMs, true);
                } catch (QuotaViolationException e) {
                    pauseMs = isRate ? QuotaUtils.throttleTime(e, atMs) : ControllerMutationQuotaManager.throttleTimeMs(e);
                }
                System.out.printf("%s[%d,%d,%d]", use == 0 ? "" : ",", atMs, amount, pauseMs);
            }
            System.out.println("]}");
            metrics.close();
        }
    }
}
