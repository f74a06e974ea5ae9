package io.tidemark.cluster;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.tidemark.raft.FeatureLevels;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Collectors;

/** The allowed dependencies between modules, packages and libraries. */
@AnalyzeClasses(
        packages = {"io.tidemark", "org.apache.ratis.server"},
        importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.WithoutRatisItself.class})
class ArchitectureTest {
    /** Of the classes in Ratis' packages, imports only our own. */
    static final class WithoutRatisItself implements ImportOption {
        private static final String OURS = FeatureLevels.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath();

        @Override
        public boolean includes(Location location) {
            return !location.contains("/org/apache/ratis/") || location.contains(OURS);
        }
    }

    @ArchTest
    static void applyUsesOnlyWhatIsTheSameOnEveryJvm(JavaClasses classes) throws IOException {
        assertThat(String.join("\n", ApplyAllowList.violations(classes)))
                .as("used by apply, and not in apply-may-use.txt")
                .isEmpty();
    }

    @ArchTest
    static final ArchRule LEADERS_HAVE_NO_CLOCK = noClasses()
            .that()
            .resideInAnyPackage("..stream.leader..")
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Thread.class);

    @ArchTest
    static final ArchRule ROCKSDB_STAYS_BEHIND_ITS_PACKAGE = onlyIn("org.rocksdb..", "io.tidemark.storage.rocks..");

    @ArchTest
    static final ArchRule RATIS_STAYS_BEHIND_ITS_PACKAGE =
            onlyIn("org.apache.ratis..", "io.tidemark.raft.ratis..", "org.apache.ratis..");

    @ArchTest
    static final ArchRule GRPC_STAYS_BEHIND_ITS_PACKAGE = onlyIn("io.grpc..", "io.tidemark.gateway.route..");

    @ArchTest
    static final ArchRule JACKSON_STAYS_BEHIND_ITS_PACKAGE = onlyIn("com.fasterxml..", "io.tidemark.gateway.json..");

    @ArchTest
    static final ArchRule NETTY_STAYS_AT_THE_EDGES = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "io.tidemark.gateway.wire..",
                    "io.tidemark.gateway.listener..",
                    "io.tidemark.gateway.session..",
                    "io.tidemark.gateway.route..",
                    "io.tidemark.gateway.backup..", // its compressor
                    "io.tidemark.raft.ratis.transport..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty..");

    @ArchTest
    static final ArchRule STORAGE_KNOWS_NOBODY = sees("io.tidemark.storage..", "io.tidemark.storage..");

    @ArchTest
    static final ArchRule RAFT_KNOWS_STORAGE =
            sees("io.tidemark.raft..", "io.tidemark.storage..", "io.tidemark.raft..");

    @ArchTest
    static final ArchRule PATCHES_OF_RATIS_KNOW_RAFT_AND_STORAGE =
            sees("org.apache.ratis..", "io.tidemark.storage..", "io.tidemark.raft..");

    @ArchTest
    static final ArchRule STREAMS_KNOW_RAFT_AND_STORAGE =
            sees("io.tidemark.stream..", "io.tidemark.storage..", "io.tidemark.raft..", "io.tidemark.stream..");

    @ArchTest
    static final ArchRule META_KNOWS_THE_VOCABULARY_OF_STREAMS = sees(
            "io.tidemark.meta..",
            "io.tidemark.storage..",
            "io.tidemark.raft..",
            "io.tidemark.stream.model..",
            "io.tidemark.meta..");

    @ArchTest
    static final ArchRule GATEWAYS_DONT_KNOW_THE_NODE = sees(
            "io.tidemark.gateway..",
            "io.tidemark.storage..",
            "io.tidemark.raft..",
            "io.tidemark.stream..",
            "io.tidemark.meta..",
            "io.tidemark.gateway..");

    @ArchTest
    static final ArchRule NO_MODULE_CYCLES =
            slices().matching("io.tidemark.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule NO_PACKAGE_CYCLES = slices().matching("(**)").should().beFreeOfCycles();

    /** Generated protobuf classes don't count. */
    @ArchTest
    static void packagesAreSmallEnoughToSurvey(JavaClasses classes) {
        Map<String, Long> sizes = classes.stream()
                .filter(type -> type.isTopLevelClass() && !type.getSimpleName().equals("package-info"))
                .filter(type -> !type.getPackageName().endsWith(".proto"))
                .collect(Collectors.groupingBy(JavaClass::getPackageName, Collectors.counting()));
        assertThat(sizes)
                .isNotEmpty()
                .allSatisfy((name, size) -> assertThat(size).as(name).isLessThanOrEqualTo(28));
    }

    @ArchTest
    static final ArchRule NAMES_SAY_SOMETHING = noClasses()
            .should()
            .haveSimpleNameEndingWith("Utils")
            .orShould()
            .haveSimpleNameEndingWith("Helper")
            .orShould()
            .haveSimpleNameEndingWith("Manager")
            .orShould()
            .haveSimpleNameEndingWith("Impl");

    @ArchTest
    static final ArchRule ONLY_PROGRAMS_END_THEIR_PROCESS_OR_READ_THEIR_SURROUNDINGS = noClasses()
            .that()
            .resideOutsideOfPackages("io.tidemark.node..", "io.tidemark.bench", "io.tidemark.bench.sizes")
            .should()
            .callMethod(System.class, "exit", int.class)
            .orShould()
            .callMethod(System.class, "getenv", String.class)
            .orShould()
            .callMethod(System.class, "getProperty", String.class)
            .orShould()
            .callMethod(System.class, "getProperty", String.class, String.class);

    private static ArchRule onlyIn(String library, String... homes) {
        return noClasses()
                .that()
                .resideOutsideOfPackages(homes)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(library);
    }

    /** A rule that, among our own packages, {@code who} depends only on {@code whom}. */
    private static ArchRule sees(String who, String... whom) {
        DescribedPredicate<JavaClass> ours = JavaClass.Predicates.resideInAPackage("io.tidemark..");
        return noClasses()
                .that()
                .resideInAPackage(who)
                .should()
                .dependOnClassesThat(ours.and(JavaClass.Predicates.resideOutsideOfPackages(whom)));
    }
}
