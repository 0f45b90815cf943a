// node_store_test.cc: tests the tools' direct access to a node's store.
#include "cluster/node_store.h"
#include "cluster/workspace.h"
#include "judge/support/violation.h"
#include "kit/slices.h"

extern "C" {
#include "store/store.h"
}

#include <fstream>
#include <gtest/gtest.h>
#include <iterator>

namespace judge
{
namespace
{

TEST(NodeStore, RefusesADamagedValue)
{
    const Workspace workspace;
    store *lmdb = nullptr;
    int error = 0;

    ASSERT_EQ(store_lmdb(&lmdb, workspace.Path().c_str(), 1 << 20, &error),
              DYN_OK);
    lmdb->engine->put(lmdb, Slice("price"), Slice("euros=700"));
    lmdb->engine->put(lmdb, Slice("stock"), Slice("12"));
    lmdb->engine->sync(lmdb);
    lmdb->engine->close(lmdb);
    EXPECT_EQ(ReadStore(workspace.Path()),
              (Content{{"price", "euros=700"}, {"stock", "12"}}));

    std::fstream file(workspace.Path() / "data.mdb");
    const std::string bytes(std::istreambuf_iterator<char>(file), {});
    file.seekp(static_cast<std::streamoff>(bytes.find("=700"))) << "=300";
    file.close();
    EXPECT_THROW(ReadStore(workspace.Path()), InfraError);
}

} // namespace
} // namespace judge
