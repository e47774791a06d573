import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Conversions;
import org.apache.avro.Schema;
import org.apache.avro.data.TimeConversions;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericFixed;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.Utf8;

/**
 * Writes random records with one schema, reads them with another, and compares their meaning. Each input line has a
 * "writer" and a "reader". Each output line is the first difference, or null.
 */
public final class ReadAvro {
    private static final int RECORDS = 600;
    private static final int PADDING = 256;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final GenericData DATA = GenericData.get();
    private static final GenericData CONVERSIONS = new GenericData();

    private final Random random = new Random(0);

    public static void main(String[] args) throws IOException {
        CONVERSIONS.addLogicalTypeConversion(new Conversions.DecimalConversion());
        CONVERSIONS.addLogicalTypeConversion(new TimeConversions.DateConversion());
        CONVERSIONS.addLogicalTypeConversion(new TimeConversions.TimestampMillisConversion());
        CONVERSIONS.addLogicalTypeConversion(new TimeConversions.TimestampMicrosConversion());
        CONVERSIONS.addLogicalTypeConversion(new TimeConversions.LocalTimestampMillisConversion());
        for (String line : new String(System.in.readAllBytes(), StandardCharsets.UTF_8).split("\n")) {
            JsonNode pair = JSON.readTree(line);
            Schema writer = new Schema.Parser().parse(pair.get("writer").asText());
            Schema reader = new Schema.Parser().parse(pair.get("reader").asText());
            System.out.println(JSON.writeValueAsString(new ReadAvro().firstDifference(writer, reader)));
        }
    }

    private String firstDifference(Schema writer, Schema reader) throws IOException {
        var datumWriter = new GenericDatumWriter<>(writer);
        var datumReader = new GenericDatumReader<>(writer, reader);
        for (int i = 0; i < RECORDS; i++) {
            Object written = generate(writer);
            var bytes = new ByteArrayOutputStream();
            datumWriter.write(written, EncoderFactory.get().directBinaryEncoder(bytes, null));
            // Avro 1.12.2 estimates an array's size from the reader's type, and so refuses a short one of promoted numbers.
            bytes.writeBytes(new byte[PADDING]);
            try {
                Object read = datumReader.read(null, DecoderFactory.get().binaryDecoder(bytes.toByteArray(), null));
                compare(written, writer, read, reader);
            } catch (AvroRuntimeException | IOException | NumberFormatException e) {
                return String.valueOf(e.getMessage());
            }
        }
        return null;
    }

    private <T> T pick(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }

    private Object generate(Schema schema) {
        return switch (schema.getType()) {
            case NULL -> null;
            case BOOLEAN -> random.nextBoolean();
            case INT -> pick(List.of(1, -3, 16_777_217));
            case LONG -> pick(List.of(1L, -3L, (1L << 53) + 1));
            case FLOAT -> pick(List.of(0.1f, 2f));
            case DOUBLE -> pick(List.of(0.1, 2.0));
            case STRING -> new Utf8(pick(List.of("a", "é")));
            case BYTES -> ByteBuffer.wrap(pick(List.of(new byte[] {65}, new byte[] {-1})));
            case FIXED -> new GenericData.Fixed(schema, "x".repeat(schema.getFixedSize()).getBytes(StandardCharsets.UTF_8));
            case ENUM -> new GenericData.EnumSymbol(schema, pick(schema.getEnumSymbols()));
            case UNION -> generate(pick(schema.getTypes()));
            case MAP -> Collections.singletonMap(new Utf8("key"), generate(schema.getValueType()));
            case ARRAY -> Collections.singletonList(generate(schema.getElementType()));
            case RECORD -> {
                var record = new GenericData.Record(schema);
                schema.getFields().forEach(field -> record.put(field.pos(), generate(field.schema())));
                yield record;
            }
        };
    }

    private static Schema branchOf(Schema schema, Object value) {
        return schema.isUnion() ? schema.getTypes().get(DATA.resolveUnion(schema, value)) : schema;
    }

    private static void compare(Object written, Schema writerType, Object read, Schema readerType) {
        Schema writer = branchOf(writerType, written);
        Schema reader = branchOf(readerType, read);
        switch (written) {
            case GenericRecord record -> compareRecords(record, (GenericRecord) read);
            case List<?> items ->
                compare(items.getFirst(), writer.getElementType(), ((List<?>) read).getFirst(), reader.getElementType());
            case Map<?, ?> map -> compare(map.values().iterator().next(), writer.getValueType(),
                    ((Map<?, ?>) read).values().iterator().next(), reader.getValueType());
            // The reader's schema has asked for its default in place of an unknown symbol.
            case GenericData.EnumSymbol symbol when !reader.hasEnumSymbol(symbol.toString()) -> { }
            case null, default -> {
                // A plain number or plain bytes have no meaning of their own, but text has.
                boolean hasMeaning = writer.getLogicalType() != null || written instanceof Utf8;
                boolean converts = hasMeaning && reader.getLogicalType() != null;
                Object before = meaningOf(written, writer, converts);
                Object after = meaningOf(read, reader, converts);
                if (!Objects.equals(before, after)) {
                    throw new AvroRuntimeException(before + " became " + after);
                }
            }
        }
    }

    private static void compareRecords(GenericRecord written, GenericRecord read) {
        for (Schema.Field field : read.getSchema().getFields()) {
            for (Schema.Field source : written.getSchema().getFields()) {
                if (source.name().equals(field.name()) || field.aliases().contains(source.name())) {
                    compare(written.get(source.pos()), source.schema(), read.get(field.pos()), field.schema());
                }
            }
        }
    }

    private static Object meaningOf(Object value, Schema schema, boolean converts) {
        if (converts && schema.getLogicalType() != null) {
            var conversion = CONVERSIONS.getConversionFor(schema.getLogicalType());
            return Conversions.convertToLogicalType(value, schema, schema.getLogicalType(), conversion);
        }
        return switch (value) {
            case Float number -> new BigDecimal(number).stripTrailingZeros();
            case Double number -> new BigDecimal(number).stripTrailingZeros();
            case Number number -> new BigDecimal(number.longValue()).stripTrailingZeros();
            case CharSequence text -> ByteBuffer.wrap(text.toString().getBytes(StandardCharsets.UTF_8));
            case GenericFixed fixed -> ByteBuffer.wrap(fixed.bytes());
            case GenericData.EnumSymbol symbol -> symbol.toString();
            case null, default -> value;
        };
    }
}
